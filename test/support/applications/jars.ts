// Downloads the applications from Maven Central, and builds their command lines.
import { join } from 'node:path';
import { mavenJars } from '../server/zookeeper-jars.ts';

const applications = {
  solr: ['org.apache.solr:solr-core:10.1.0', 'org.apache.solr:solr-test-framework:10.1.0'],
  kafka: ['org.apache.kafka:kafka_2.13:3.9.2', 'org.slf4j:slf4j-jdk14:1.7.36'],
  curator: ['org.apache.curator:curator-recipes:5.9.0'],
} as const;

/** Returns the flags for a small JVM with the application on its class path. */
export async function applicationFlags(name: keyof typeof applications): Promise<readonly string[]> {
  const jars = await mavenJars(`applications/${name}`, applications[name]);
  return ['-Xmx384m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', `${jars}/*`];
}

export function javaSource(className: string): string {
  return join(import.meta.dirname, `../../applications/java/${className}.java`);
}
