/** Generates docs/reference/configuration.md. */
import { configFileSchema, projectSchema } from '../../app/config/config.ts';
import { code, page, table } from './markdown.ts';

export function configurationPage(): string {
  return page('Configuration file', [
    'Every key of `flatline.config.ts`.',
    'The [run guide](../run.md) shows an example.',
    renderKeyTable(configFileSchema),
    '## Projects',
    'Each entry of `projects` takes these keys.',
    renderKeyTable(projectSchema),
  ]);
}

function renderKeyTable({ shape }: typeof configFileSchema | typeof projectSchema): string {
  const rows = Object.entries(shape).map(([key, { description = '' }]) => [code(key), description]);
  return table(['key', 'description'], rows);
}
