// Detects whether tests can use ::1, which many containers lack.
import { networkInterfaces } from 'node:os';

export const hasIpv6Loopback: boolean = Object.values(networkInterfaces())
  .flat()
  .some((entry) => entry?.address === '::1');
