import { describe, expect, it } from 'vitest';
import { formatProblem, redact } from '../../../src/base/problem.ts';

describe('redact', () => {
  it.each([
    ['a zoo.cfg key', 'ssl.keyStore.password=hunter2', 'ssl.keyStore.password=[hidden]'],
    [
      'a JVM flag',
      '-Djavax.net.ssl.trustStorePassword=hunter2 -Xss1m',
      '-Djavax.net.ssl.trustStorePassword=[hidden] -Xss1m',
    ],
    ['an uppercase key', 'ZK_TLS_PASSWORD=hunter2', 'ZK_TLS_PASSWORD=[hidden]'],
    ['a token', 'token=hunter2', 'token=[hidden]'],
    ['a secret', 'client.secret: hunter2', 'client.secret: [hidden]'],
    ['several keys', 'a.password=hunter2\nb.passwd=hunter2\n', 'a.password=[hidden]\nb.passwd=[hidden]\n'],
  ])('hides the value of %s', (_title, text, expected) => {
    expect(redact(text)).toBe(expected);
  });

  it.each([
    'ssl.keyStore.password=two hunter2',
    'ssl.keyStore.password=a -Dhunter2',
    '-Dssl.password=a"hunter2',
    'ssl.keyStore.password=a"hunter2',
    "ssl.keyStore.password=a'hunter2",
    'ssl.keyStore.password=a\\"hunter2',
    'ssl.keyStore.password="hunter2"',
    "ssl.keyStore.password='hunter2'",
    'ssl.keyStore.password = hunter2',
    'SERVER_JVMFLAGS="-Dssl.password=\\"hunter2\\""',
    'SERVER_JVMFLAGS="-Dssl.password=a\\$hunter2"',
    'zookeeper.DigestAuthenticationProvider.superDigest=super:hunter2',
    '-Dzookeeper.DigestAuthenticationProvider.superDigest=super:hunter2',
    's3://KEY:hunter2@bucket/zk',
    's3://KEY:a/b@hunter2@bucket/zk',
    'https://hunter2@proxy.example:3128',
    'https://bucket.example/zk.tar?X-Amz-Signature=hunter2',
    '#ssl.keyStore.password=hunter2',
    '# old passphrase: a hunter2',
    'snapCount=1000 ssl.keyStore.password=hunter2',
    '"ssl.keyStore.password=hunter2"',
    '{"password": "hunter2"}',
    'ssl.keyStore.password hunter2',
    'ssl.keyStore.password:12:34hunter2',
    'ssl.keyStore.password=a\\\n  hunter2',
    '-javaagent:/opt/agent.jar=user=admin,password=a,hunter2',
    '-javaagent:/opt/agent.jar=apiKey=hunter2',
    '-Dssl.password="a hunter2" -Xss1m',
    "-Xss1m '-Dssl.password=a hunter2'",
    '-Dagent.options=user=admin;password=hunter2',
  ])('hides the entire secret in %s', (text) => {
    expect(redact(text)).not.toContain('hunter2');
  });

  it.each([
    ['text without secrets', 'tickTime=2000\nserver.1=zk-0.zk:2888:3888\n'],
    ['prose that mentions a password', 'the password of the key store'],
    ['the line after an empty secret', 'ssl.keyStore.password=\ntickTime=2000\n'],
    ['members whose hosts are named like secrets', 'server.1=token-zk-0:2888:3888 zk.secrets.svc:2888:3888'],
    ['an empty string', ''],
    ['a URL without credentials', 'http://store.example:9000/backups s3://bucket/zk@1'],
    ['a path that names secrets', '/run/secrets:/opt/lib -Dconfig=/run/secrets/a=b'],
  ])('does not change %s', (_title, text) => {
    expect(redact(text)).toBe(text);
  });
});

it('hides the URLs and flags in any problem, but not the prose after the name of a secret', () => {
  const message =
    'ZK_QUORUM_PASSWORD: cannot use https://a:hunter2@host with -javaagent:a.jar=token=hunter2 here';
  expect(
    formatProblem('zk', { id: 'invalid-value', severity: 'error', subject: '', message, fix: message }),
  ).toMatch(
    /(?:ZK_QUORUM_PASSWORD: cannot use https:\/\/\[hidden\]@host with -javaagent:a.jar=token=\[hidden\] here.*){2}/s,
  );
});
