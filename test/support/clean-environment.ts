// Vitest's setup file for the first two tiers. It removes every variable that is not listed here, so that a developer's
// shell, locale or ZK_ settings cannot change a result.

const inherited: readonly RegExp[] = [
  // The machine's directories and tools, including those behind a version manager. .ci/bare sets TZ.
  /^(?:PATH|HOME|TMPDIR|TZ|LD_LIBRARY_PATH|XDG_CACHE_HOME|(?:JAVA|ZK|ZOOKEEPER)_HOME|(?:ASDF|JENV|MISE|VOLTA)_\w+)$/,
  // Proxies, certificates and mirrors for downloads.
  /^(?:(?:https?|all|no)_proxy|npm_config_\w+|npm_package_config_zk_local_mirror)$/i,
  /^(?:NODE_EXTRA_CA_CERTS|NODE_USE_SYSTEM_CA|SSL_CERT_(?:FILE|DIR))$/,
  /^(?:ZK_LOCAL_MIRROR|MAVEN_\w+|M2_HOME|JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|_JAVA_OPTIONS)$/,
  // The switches in CONTRIBUTING.md.
  /^(?:CI|LONG|CONFIGURATIONS|ZK_TEST_\w+)$/,
  // Vitest's own variables.
  /^(?:VITEST\w*|NODE_ENV)$/,
];

for (const name of Object.keys(process.env))
  if (!inherited.some((pattern) => pattern.test(name))) delete process.env[name];
