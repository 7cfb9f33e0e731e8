/**
 * Parses WildFly and Infinispan management commands, such as
 * `/subsystem=jgroups/stack=tcp/protocol=FD_ALL/property=timeout:add(value=9000)`.
 */
import type { SettingsEntry, TextRange } from '../entry.ts';

const COMMAND = /((?:\/[\w-]{1,50}=[\w.*"-]{1,50}){1,9}):[\w-]{1,30}\(([^()\n]*)\)/g;
const ARGUMENT = /([\w.-]{1,50})(\s{0,3}=>?\s{0,3}"?)([^\s,"{}]+)/g;

export function parseWildFlyCommands(line: string): SettingsEntry[] {
  return Array.from(line.matchAll(COMMAND), (command): SettingsEntry[] => {
    const [all, address, written] = command as unknown as [string, string, string];
    const start = command.index + all.length - written.length - 1;
    const place = Array.from(address.matchAll(/=([\w.*-]+)/g), ([, name]) => name!);
    const whole = { from: command.index, to: command.index + all.length };
    const parsedArguments = Array.from(written.matchAll(ARGUMENT), (argument) => {
      const [, name, between, value] = argument as unknown as [string, string, string, string];
      const from = start + argument.index;
      const to = from + name.length + between.length + value.length;
      return { name, value, key: { from, to: from + name.length }, span: { from: to - value.length, to } };
    });
    const labels = parsedArguments
      .filter(({ name }) => name === 'name' || name === 'key')
      .map(({ value }) => value);
    const entry = (
      path: readonly string[],
      value: string,
      span: TextRange,
      key: TextRange,
    ): SettingsEntry => ({
      path: path.map((key) => key.replace(/^properties\.?/, '')).filter(Boolean),
      value,
      ...span,
      key,
      whole,
      owner: [],
      syntax: 'lines',
    });
    return parsedArguments
      .filter(({ name }) => name !== 'name' && name !== 'key')
      .map(({ name, value, key, span }) =>
        entry([...place, ...(name === 'value' ? labels : [name])], value, span, key),
      );
  }).flat();
}
