// Formats tables, byte counts and server IDs as plain text.

/**
 * Aligns the rows in columns, two spaces apart. The last cell of a row does not widen its column, so a short row can end
 * with a long message.
 */
export function formatColumns(rows: readonly (readonly string[])[], indent = ''): string {
  const widths: number[] = [];
  for (const row of rows) {
    for (const [column, cell] of row.slice(0, -1).entries())
      widths[column] = Math.max(widths[column] ?? 0, cell.length);
  }
  return rows
    .map((row) => row.map((cell, column) => cell.padEnd(column < row.length - 1 ? (widths[column] ?? 0) : 0)))
    .map((cells) => `${indent}${cells.join('  ').trimEnd()}\n`)
    .join('');
}

const units = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];

export function formatSize(bytes: number): string {
  // Each unit is 2^10 times the previous one.
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), units.length - 1);
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${units[power]}`;
}

/** A bare ID can be mistaken for a count, or for the pod's ordinal, so this adds the noun and any known host. */
export function formatServers(
  ids: readonly number[],
  hosts?: ReadonlyMap<number, string | undefined>,
): string {
  const names = ids.map((id) => (hosts?.get(id) ? `${id} (${hosts.get(id)})` : id));
  return `${ids.length === 1 ? 'server' : 'servers'} ${names.join(', ')}`;
}
