// Builds settings and servers from another image's variables, as server/load-settings.ts does, but without any I/O.

import type { Host } from '../../../src/base/host.ts';
import { findMount } from '../../../src/base/mounts.ts';
import type { Problem } from '../../../src/base/problem.ts';
import type { CustomZooCfg } from '../../../src/compat/custom-config.ts';
import { unknownVariables } from '../../../src/compat/images.ts';
import { type Directory, emptyStorage, type Storage } from '../../../src/compat/layout.ts';
import { checkLayout } from '../../../src/compat/layout-checks.ts';
import type { Machine } from '../../../src/compat/machine.ts';
import { readVariables } from '../../../src/compat/read-variables.ts';
import { translate } from '../../../src/compat/translate.ts';
import type { Translation } from '../../../src/compat/translation.ts';
import { resolveServer, type Server } from '../../../src/server/server.ts';
import { fullNameOf, resolveHostname } from '../../../src/settings/hostname.ts';
import { resolveSettings, type Settings } from '../../../src/settings/resolve.ts';
import type { FileText } from '../../../src/settings/sources.ts';
import { parseProperties } from '../../../src/zookeeper/zoo-cfg.ts';
import { buildHost, buildServer, buildSettings, userFiles } from './settings.ts';

type Variables = Readonly<Record<string, string | undefined>>;

interface TranslationOptions {
  readonly zooCfg?: CustomZooCfg;
  readonly storage?: Storage;
  readonly host?: Host;
  readonly volume?: Machine['volume'];
  readonly files?: Readonly<Record<string, FileText>>;
  readonly flags?: Readonly<Record<string, readonly string[]>>;
}

export interface TranslationResult {
  readonly translation: Translation;
  readonly settings: Settings;
  readonly layoutProblems: readonly Problem[];
}

export function translateEnvironment(
  environment: Variables,
  {
    host = buildHost('box', false),
    volume,
    files = {},
    flags = {},
    zooCfg,
    storage = emptyStorage,
  }: TranslationOptions = {},
): TranslationResult {
  const names = resolveHostname(host, buildSettings({}));
  const sources = {
    flags: new Map(Object.entries(flags)),
    environment,
    files: new Map(Object.entries(files)),
  };
  const variables = readVariables(sources, host, storage);
  const machine = { hostName: fullNameOf(names), volume };
  const translation = translate(variables, zooCfg, machine);
  const settings = resolveSettings({ ...sources, translated: translation });
  return { translation, settings, layoutProblems: checkLayout(settings.values, variables, storage) };
}

type Paths = Partial<Record<'explicit' | 'anonymous' | 'data' | 'managed' | 'otherFiles', readonly string[]>>;

/** Builds the storage of a container from its mount points and the directories with each type of content. */
export function buildStorage({ data = [], managed = [], otherFiles = [], ...volumes }: Paths): Storage {
  const mounts = (['anonymous', 'explicit'] as const).flatMap((kind) =>
    (volumes[kind] ?? []).map((path) => ({ path, kind })),
  );
  return (path): Directory => ({
    mount: findMount(path, mounts),
    hasData: data.includes(path) || managed.includes(path),
    isManaged: managed.includes(path),
    hasOtherFiles: otherFiles.includes(path),
  });
}

/** Builds a server that is started with the variables of another image. */
export function buildImageServer(
  environment: Variables,
  options: TranslationOptions = {},
  machine: Parameters<typeof buildServer>[2] = {},
): Server {
  const { host = buildHost('box', false) } = options;
  const { translation, settings } = translateEnvironment(environment, options);
  return resolveServer(
    {
      ...buildServer({}, host, machine),
      settings,
      variableProblems: [...translation.problems, ...unknownVariables(environment)],
      rootAclVariable: translation.rootAclVariable,
      serverEnvironment: translation.serverEnvironment,
      jvmEnvironment: { JVMFLAGS: environment.JVMFLAGS, ...translation.serverEnvironment },
    },
    machine.mode,
  );
}

/** Builds a server whose user-supplied /conf/zoo.cfg contains `text`. */
export function buildCustomConfigServer(
  environment: Variables,
  text: string,
  {
    javaEnv,
    version,
    dynamic,
    ...options
  }: TranslationOptions & {
    readonly javaEnv?: string | undefined;
    readonly version?: string;
    readonly dynamic?: CustomZooCfg['dynamic'];
  } = {},
): Server {
  const path = '/conf/zoo.cfg';
  const entries = parseProperties(text);
  const dynamicPath = entries.find(([key]) => key === 'dynamicConfigFile')?.[1];
  const dynamicFile =
    dynamic ?? (dynamicPath === undefined ? undefined : { path: dynamicPath, code: 'ENOENT' });
  const zooCfg = { path, entries, ...(dynamicFile ? { dynamic: dynamicFile } : {}) };
  const confFiles = javaEnv === undefined ? {} : userFiles({ 'java.env': javaEnv }, '/conf');
  const machine = { customConfig: { path, text }, confFiles, ...(version === undefined ? {} : { version }) };
  return buildImageServer(environment, { ...options, zooCfg }, machine);
}
