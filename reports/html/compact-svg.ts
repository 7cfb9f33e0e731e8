/**
 * Shrinks the SVG of a layered Vega chart. Vega repeats every style on every element, and writes coordinates
 * with 16 digits. A layer that belongs only to some false-positive budgets also gets the CSS classes that
 * show or hide it.
 */
import { ID_DESCRIPTION_SEPARATOR } from '../charts/tradeoff/marks.ts';

/**
 * Matches the `<g>` element of one layer of a Vega chart, whose children all have the same style. A regular
 * expression is safe here, because Vega escapes `<`, `>` and quotes in text and attributes.
 */
const MARK_GROUP = /<g class="mark-(?!group)([^"]*)"[^>]*?(?:\/>|>(.*?)<\/g>)/gs;
const ELEMENT = /<(\w+)([^>]*?)(?:\/>|>([^<]*)<\/\1>)/g;
const STYLE_ATTRIBUTE = /^(?:fill.*|stroke.*|font-size|font-weight|text-anchor)$/;

interface SvgElement {
  readonly tag: string;
  readonly attributes: ReadonlyMap<string, string>;
  readonly text: string;
  /** The element's horizontal offset in the plot area, in pixels. */
  readonly x: number;
  readonly y: number;
}

export function compactSvg(svg: string, decimals = 1): string {
  const viewBox = /viewBox="[^"]*"/.exec(svg)![0];
  const origin = /<g fill="none"[^>]*( transform="[^"]*")/.exec(svg)![1];
  const marks = [...svg.matchAll(MARK_GROUP)].map((match) => {
    const [, classes = '', content = ''] = match;
    // Only the SVG groups of axes have their own coordinate origin.
    const axis = classes.includes('role-axis')
      ? svg.slice(svg.lastIndexOf('mark-group role-axis', match.index), match.index)
      : '';
    return { classes, elements: parseElements(content, parseTranslation(axis)) };
  });
  // Vega gives each line of a layer a group of its own.
  const layers = Map.groupBy(marks, ({ classes }, index) => (classes.startsWith('line ') ? classes : index));
  const groups = [...layers.values()].map((layer) =>
    compactGroup(
      layer[0]!.classes,
      layer.flatMap(({ elements }) => elements),
      decimals,
    ),
  );
  return `<svg ${viewBox} aria-hidden="true"><g fill="none"${origin}>${groups.join('')}</g></svg>`;
}

function parseTranslation(markup: string): { x: number; y: number } {
  const [, x = 0, y = 0] = /transform="translate\(([^,]+),([^)]+)\)/.exec(markup) ?? [];
  return { x: Number(x), y: Number(y) };
}

function parseElements(content: string, origin: { x: number; y: number }): SvgElement[] {
  const elements = [...content.matchAll(ELEMENT)].map(([, tag = '', markup = '', text = '']) => {
    const pairs = [...markup.matchAll(/([\w-]+)="([^"]*)"/g)];
    const attributes = new Map(pairs.map(([, name, value]) => [name!, value!]));
    const { x, y } = parseTranslation(markup);
    return { tag, attributes, text, x: origin.x + x, y: origin.y + y };
  });
  // Drop invisible grid lines, which Vega writes without a stroke.
  return elements.filter(({ tag, attributes }) => tag !== 'line' || attributes.has('stroke'));
}

function compactGroup(classes: string, elements: readonly SvgElement[], decimals: number): string {
  const [first] = elements;
  if (!first) return '';
  const budgets = [...classes.matchAll(/(?<=[ _]b)\d+(?=_)/g)].map(Number);
  const visibility = budgets.length > 0 ? ` class="${budgetVisibilityClasses(...budgets)}"` : '';
  // The page defines all CSS variables, so the fallback colours can be removed. A width of 1 is SVG's default.
  const style = [...first.attributes]
    .filter(([name, value]) => STYLE_ATTRIBUTE.test(name) && !(name === 'stroke-width' && value === '1'))
    .map(([name, value]) => ` ${name}="${value.replace(/, #\w+\)/, ')')}"`);
  const attributes = visibility + style.join('');
  if (first.tag === 'text') return `<g${attributes}>${elements.map(serializeText).join('')}</g>`;
  if (first.attributes.has('aria-label'))
    return `<g${attributes}>${elements.map(serializeSymbol).join('')}</g>`;
  return `<path${attributes} d="${elements.map((element) => toPathData(element, decimals)).join('')}"/>`;
}

function serializeText({ x, y, text }: SvgElement): string {
  return `<text x="${Math.round(x)}" y="${Math.round(y)}">${text}</text>`;
}

/**
 * Serializes the symbol of a configuration, or the tooltip of a setting on a curve. The page's script finds a
 * symbol by its `data-setting` attribute.
 */
function serializeSymbol(element: SvgElement): string {
  const [id, curve, description] = element.attributes.get('aria-label')!.split(ID_DESCRIPTION_SEPARATOR);
  const start = `<path d="${toPathData(element)}"${id ? ` data-setting="${id}"` : ''}`;
  return description ? `${start} data-curve="${curve}"><title>${description}</title></path>` : `${start}/>`;
}

/** Returns the path data of a `<line>` or `<path>` in plot-area coordinates. */
function toPathData({ tag, attributes, x, y }: SvgElement, decimals = 1): string {
  const data = tag === 'line' ? `M0,0L${attributes.get('x2')},${attributes.get('y2')}` : attributes.get('d')!;
  return data.replace(/([A-DF-Za-df-z])([-+\d.,e]*)/g, (_, command: string, list: string) => {
    const numbers = list === '' ? [] : list.split(',').map(Number);
    // The last two arguments of an absolute path command are its end point.
    if ('MLA'.includes(command)) numbers.splice(-2, 2, numbers.at(-2)! + x, numbers.at(-1)! + y);
    return command + numbers.map((number) => Number(number.toFixed(decimals))).join();
  });
}

/** Returns the CSS classes that make an element visible only while one of the given budgets is selected. */
export function budgetVisibilityClasses(...indexes: readonly number[]): string {
  return ['per-budget', ...indexes.map((index) => `b${index}`)].join(' ');
}
