// zk-metrics prints a ZooKeeper server's mntr metrics, unchanged or in the Prometheus text format.

import { runCommand } from '../../base/exit.ts';
import { logInfo, logProblems } from '../../base/log.ts';
import { exitCodes } from '../../base/problem.ts';
import { evaluateReply } from '../../health/check.ts';
import { startTime } from '../../health/clock.ts';
import { invalidValueError, parseTimeout, print, readOptions, targetOptions } from '../../health/options.ts';
import { queryTarget } from '../../health/query.ts';
import { checkKeyFlags } from '../../health/tls.ts';
import { resolveTargets } from '../../startup/probe-targets.ts';
import { parseMntr } from '../../zookeeper/status.ts';
import { serverDownText, toPrometheusText } from './prometheus.ts';

const name = 'zk-metrics';
const options = {
  prometheus: { about: 'Print Prometheus text format, for servers before 3.6 that have no metrics endpoint' },
  ...targetOptions,
};

const help = {
  usage: `${name} [options] [PORT]\n\nPrints a ZooKeeper server's metrics. The mntr command must be on the server's whitelist.`,
  examples: [
    { about: "Print the local server's metrics", command: name },
    {
      about: "Convert another server's metrics for Prometheus",
      command: `${name} --prometheus --host zk-1.zk-headless`,
    },
  ],
  epilogue: [
    'With --prometheus, metrics keep their mntr names. The version and mode become labels on zk_info and zk_mode. zk_up is 0 if the server returns no metrics.',
    'Exit codes: 0 success, 1 no metrics, 64 usage error, 70 internal error, 74 I/O error.',
  ].join('\n\n'),
};

async function main(argv: readonly string[]): Promise<number> {
  const commandLine = await readOptions(name, argv, options, help);
  // Options such as --help only print text.
  if ('output' in commandLine) return print(commandLine.output);
  const { values, port } = commandLine;
  logProblems(name, checkKeyFlags(values));
  const [target, extraTarget] = await resolveTargets(values, port, process.env);
  if (!target || extraTarget)
    throw invalidValueError('--host', 'one host', values.host ?? '', `--host ${target?.host ?? 'HOST'}`);

  const timeoutMs = parseTimeout(values.timeout);
  const context = { flags: values, environment: process.env };
  const { reply, ...request } = await queryTarget(context, target, 'mntr', startTime() + timeoutMs);
  const format = values.prometheus ? toPrometheusText : toPlainText;
  // A reply has one character per byte, but the per-namespace metrics contain znode names in UTF-8.
  const metricsText =
    reply.kind === 'answer' && !reply.exceededLimit
      ? format(Buffer.from(reply.text, 'latin1').toString())
      : undefined;
  if (metricsText !== undefined) return print(metricsText);

  if (values.prometheus) print(serverDownText);
  // The `synced` health check of zk-ok also sends mntr, so it can explain what is wrong with the reply.
  logInfo(name, evaluateReply({ ...request, timeoutMs, level: 'synced' }, reply).text);
  return exitCodes.unhealthy;
}

/** Returns the answer unchanged, or undefined if it has no metrics. */
function toPlainText(answer: string): string | undefined {
  return parseMntr(answer) ? answer : undefined;
}

void runCommand(name, main);
