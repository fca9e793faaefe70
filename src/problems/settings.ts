// The problems of single settings: their texts, variables and files.
import type { ProblemPages } from './page.ts';

export const settings = {
  'invalid-value': {
    severity: 'error',
    title: 'A setting or flag has an invalid value',
    meaning: 'The message shows the expected format and the actual value.',
    without:
      'ZooKeeper fails to start or is misconfigured. In the k8szk image, ZK_REPLICAS=abc starts every pod as a standalone server.',
    fix: 'Follow the example in the message, or unset the value to use the default. zk-gen-config --help-all describes every setting.',
  },
  'setting-given-twice': {
    severity: 'warning',
    title: 'A variable NAME and its NAME_FILE are both set',
    meaning: 'NAME takes precedence, and the file is ignored.',
    fix: 'Remove one of the two. If the image sets NAME with ENV, override it with an empty string, which is treated as unset.',
  },
  'file-unreadable': {
    severity: 'error',
    title: 'The file in a NAME_FILE variable cannot be read',
    meaning:
      'The file is missing (ENOENT), not readable by this user (EACCES) or a directory (EISDIR). FIFOs, devices and files over 1 MiB are also rejected.',
    fix: "Check the path, and that the ConfigMap or Secret is mounted and contains the key. For EACCES, set the volume's defaultMode or the pod's fsGroup. Or set NAME instead.",
  },
  'service-link-ignored': {
    severity: 'warning',
    title: 'A Kubernetes service link has the same name as a setting',
    meaning:
      'For example, a Service named zk-client injects ZK_CLIENT_PORT=tcp://ADDRESS:PORT into every pod in its namespace. The value is ignored.',
    fix: 'Set enableServiceLinks: false in the pod spec, or set the variable in the manifest, which overrides the link.',
  },
  'unknown-variable': {
    severity: 'warning',
    title: 'An unknown ZK_, ZOO_ or ZOOKEEPER_ variable is ignored',
    meaning:
      'The name is probably misspelled. Kubernetes service links (ZK_..._SERVICE_HOST) are not reported.',
    fix: 'Use the name that the message suggests, or remove the variable. zk-gen-config --help-all lists the ZK_ variables; docs/migrating.md lists the variables from other images.',
  },
} as const satisfies ProblemPages;
