import { describe, expect, it } from 'vitest';
import { check, data, dataDir } from '../../../support/process/volume.ts';

describe('myid', () => {
  it('of another server is an error when there is data, with both ids', () => {
    const [problem, ...rest] = check({}, { ...data, myId: '2\n' }).problems;
    expect(rest).toEqual([]);
    expect(problem).toMatchObject({ id: 'myid-differs', severity: 'error', subject: `${dataDir}/myid` });
    expect(problem?.message).toContain(`${dataDir}/myid is 2 but this server is 1`);
  });

  it('that is no number is not printed, because it may be a secret', () => {
    const [problem] = check({}, { ...data, myId: 'hunter2\n' }).problems;
    expect(problem?.message).toContain(`${dataDir}/myid is not a number but this server is 1`);
  });

  it('of another server never leads to advice that deletes', () => {
    const [problem] = check({}, { ...data, myId: '2\n' }).problems;
    expect(problem?.fix).not.toMatch(/remove|delete|empty|rm /);
  });

  it.each([
    ['1\n', '1\n', undefined],
    ['1', '1', undefined],
    ['1\nmore\n', '1\nmore\n', undefined],
    ['1 \n', '1\n', 'myid-has-blanks'],
    [' 1\n', '1\n', 'myid-has-blanks'],
    ['2\n', '1\n', 'myid-differs'],
    ['\n', '1\n', 'myid-differs'],
    ['one', '1\n', 'myid-differs'],
  ])('%j beside data becomes %j: %s', (text, expected, id) => {
    const { myId, problems } = check({}, { ...data, myId: text });
    expect(myId).toBe(expected);
    expect(problems.map((problem) => problem.id)).toEqual(id === undefined ? [] : [id]);
  });

  it.each([
    [undefined, undefined],
    ['1\n', undefined],
    ['2\n', 'myid-rewritten'],
    ['', 'myid-rewritten'],
  ])('%j without data becomes "1": %s', (text, id) => {
    const { myId, problems } = check({}, { myId: text });
    expect(myId).toBe('1\n');
    expect(problems.map((problem) => problem.id)).toEqual(id === undefined ? [] : [id]);
    expect(problems.every(({ severity }) => severity === 'warning')).toBe(true);
  });
});

it('a myid that only begins with digits is not printed either', () => {
  expect(check({}, { ...data, myId: '2hunter\n' }).problems[0]?.message).toContain('is not a number');
});
