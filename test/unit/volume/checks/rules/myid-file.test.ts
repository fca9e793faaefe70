import { describe, expect, it } from 'vitest';
import { data, dataDir, validateVolume } from '../../../../support/fixtures/volume.ts';

describe('checkMyId', () => {
  it('rejects the ID of another server on a volume with data, and names both IDs', () => {
    const [problem, ...rest] = validateVolume({}, { ...data, myId: '2\n' }).problems;
    expect(rest).toEqual([]);
    expect(problem).toMatchObject({ id: 'myid-differs', severity: 'error', subject: `${dataDir}/myid` });
    expect(problem?.message).toContain(`${dataDir}/myid is 2 but this server is 1`);
  });

  it.each(['2\r\n', '2 \n'])('names the ID in the myid %j', (myId) => {
    expect(validateVolume({}, { ...data, myId }).problems[0]?.message).toContain('myid is 2 but');
  });

  it('hides content that is not a number, because it may be a secret', () => {
    const [problem] = validateVolume({}, { ...data, myId: 'hunter2\n' }).problems;
    expect(problem?.message).toContain(`${dataDir}/myid is not a number but this server is 1`);
  });

  it.each([
    ['11\n', 'ZK_ID_OFFSET=11'],
    ['0\n', 'ZK_ID_OFFSET=0'],
    ['\n', undefined],
    ['2hunter\n', undefined],
  ])('suggests the offset that matches the myid %j', (myId, assignment) => {
    const [problem] = validateVolume({}, { ...data, myId }).problems;
    expect(problem?.fix.match(/ZK_ID_OFFSET[=\w]*/)?.[0]).toBe(assignment);
  });

  it('never suggests deleting data', () => {
    const [problem] = validateVolume({}, { ...data, myId: '2\n' }).problems;
    expect(problem?.fix).not.toMatch(/remove|delete|empty|rm /);
  });

  // Columns: content of myid, content after startup, expected problem (undefined for none).
  it.each([
    ['1\n', '1\n', undefined],
    ['1', '1', undefined],
    ['1\nmore\n', '1\nmore\n', undefined],
    ['1\r\n', '1\n', undefined],
    ['01\n', '1\n', undefined],
    ['1 \n', '1\n', 'myid-has-blanks'],
    [' 1\n', '1\n', 'myid-has-blanks'],
    ['2\n', '1\n', 'myid-differs'],
    ['\n', '1\n', 'myid-differs'],
    ['one', '1\n', 'myid-differs'],
  ])('validates the myid %j on a volume with data, and resolves it to %j', (text, expected, id) => {
    const { myId, problems } = validateVolume({}, { ...data, myId: text });
    expect(myId).toBe(expected);
    expect(problems.map((problem) => problem.id)).toEqual(id === undefined ? [] : [id]);
  });

  // Columns: content of myid (undefined if the file is missing), expected warning (undefined for none).
  it.each([
    [undefined, undefined],
    ['1\n', undefined],
    ['2\n', 'myid-rewritten'],
    ['', 'myid-rewritten'],
  ])('uses the configured ID on an empty volume whose myid is %j', (text, id) => {
    const { myId, problems } = validateVolume({}, { myId: text });
    expect(myId).toBe('1\n');
    expect(problems.map((problem) => problem.id)).toEqual(id === undefined ? [] : [id]);
    expect(problems.every(({ severity }) => severity === 'warning')).toBe(true);
  });

  it('hides content that only starts with digits', () => {
    expect(validateVolume({}, { ...data, myId: '2hunter\n' }).problems[0]?.message).toContain(
      'is not a number',
    );
  });
});
