// Tests the validation of zoo.cfg values, and the corrections that it suggests.
import { expect, it } from 'vitest';
import { checkValue, findInvalidValue } from '../../../src/zookeeper/key-values.ts';

// Columns: key, value, ZooKeeper version (undefined if unknown), and what the key expects (undefined if the value is valid).
it.each([
  ['syncEnabled', 'true', '3.9.4', undefined],
  ['syncEnabled', 'False', '3.9.4', undefined],
  ['syncEnabled', 'nope', '3.9.4', 'true or false'],
  ['syncEnabled', 'nope', '3.4.14', 'true or false'],
  ['syncEnabled', '', '3.9.4', 'true or false'],
  ['electionAlg', '3', '3.9.4', undefined],
  ['electionAlg', '0', '3.9.4', '3'],
  ['electionAlg', '0', undefined, '3'],
  ['electionAlg', '0', '3.5.10', undefined],
  ['electionAlg', '4', '3.5.10', 'a whole number from 0 to 3'],
  ['observerMasterPort', '2191', '3.9.4', undefined],
  ['observerMasterPort', '2191x', '3.9.4', 'a whole number of up to nine digits'],
  ['peerType', 'Observer', '3.9.4', undefined],
  ['peerType', 'witness', '3.9.4', 'participant or observer'],
  ['snapCount', 'anything', '3.9.4', 'a whole number'],
  ['snapCount', '0x10', '3.9.4', undefined],
  ['superUser', 'anything', '3.9.4', undefined],
  ['kerberos.removeHostFromPrincipal', 'true', '3.9.4', undefined],
  ['kerberos.removeHostFromPrincipal', 'False', '3.9.4', undefined],
  ['kerberos.removeHostFromPrincipal', 'True', '3.9.4', 'true in lowercase, or false'],
  ['kerberos.removeRealmFromPrincipal', 'TRUE', '3.10.0', 'true in lowercase, or false'],
  ['requireKerberosConfig', 'True', '3.9.4', 'true in lowercase, or false'],
  ['allowSaslFailedClients', 'True', '3.4.14', 'true in lowercase, or false'],
  ['allowSaslFailedClients', 'True', '3.5.10', undefined],
])('validates %s=%s (ZooKeeper version: %s)', (key, value, version, expected) => {
  expect(findInvalidValue(key, value, version)?.expected).toBe(expected);
});

it.each([
  ['skipACL', 'true', 'yes'],
  ['forceSync', 'false', 'no'],
  ['forceSync', 'No', 'no'],
  ['audit.enable', 'yes', 'true'],
  ['leaderServes', '0', 'no'],
  ['snapCount', '50000 # each log', '50000'],
  ['snapshotSizeFactor', 'half', undefined],
  ['quorumListenOnAllIPs', 'yes', 'true'],
])('corrects %s=%s to %s', (key, value, suggestion) => {
  expect(findInvalidValue(key, value, '3.9.4')?.suggestion).toBe(suggestion);
});

it.each([
  ['skipACL', 'true', 'warning'],
  ['quorumListenOnAllIPs', 'yes', 'error'],
])('reports %s=%s with severity %s', (key, value, severity) => {
  expect(checkValue(`${key} in /conf/zoo.cfg`, [key, value], '3.9.4')?.severity).toBe(severity);
});

it.each([
  ['ssl.hostnameVerification', 'treats as false'],
  ['snapCount', 'ignores'],
])('reports that %s=yes is a value that ZooKeeper %s', (key, effect) => {
  expect(checkValue(key, [key, 'yes'], '3.9.4')?.message).toContain(`ZooKeeper ${effect}`);
});

// `isIgnored` is true if ZooKeeper ignores the malformed value, and false if it exits.
it.each([
  { key: 'syncEnabled', value: 'true', isIgnored: false },
  { key: 'audit.enable', value: 'true', isIgnored: true },
  { key: 'forceSync', value: 'yes', isIgnored: true },
  { key: 'cnxTimeout', value: '10', isIgnored: false },
  { key: 'snapCount', value: '10', isIgnored: true },
  { key: 'snapshotSizeFactor', value: '0.5', isIgnored: true },
  { key: 'electionAlg', value: '3', isIgnored: false },
  { key: 'peerType', value: 'observer', isIgnored: false },
])('rejects $key=$value with a leading quote or a trailing comment', ({ key, value, isIgnored }) => {
  for (const version of ['3.5.10', '3.9.4'])
    for (const text of [`"${value}`, `${value} # so`])
      expect(findInvalidValue(key, text, version)).toMatchObject({ isIgnored });
});

it.each([
  ['off', 'false'],
  ['off # not on', 'false'],
  ['not off', undefined],
])('corrects the boolean %j to %s', (value, suggestion) => {
  expect(findInvalidValue('syncEnabled', value, undefined)?.suggestion).toBe(suggestion);
});
