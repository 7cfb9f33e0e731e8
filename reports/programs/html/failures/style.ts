/** The styles of failures and their sequence diagrams. */

const MONOSPACE = 'ui-monospace,SFMono-Regular,Menlo,Consolas,monospace';

const coloursCss = `
:root{--red:#c01c28;--red-strip:#fdeeee;--amber:#8a5a00;--amber-strip:#e9a82038;--green:#17753a}
@media screen and (prefers-color-scheme:dark){:root{--red:#ff8f8f;--red-strip:#351a1d;--amber:#e8b950;--amber-strip:#e8b9502b;--green:#5fcf86}}
`;

const failureCss = `
.badge{display:inline-block;padding:0 7px;border-radius:4px;font-size:12px;line-height:20px;font-weight:700;letter-spacing:.04em;text-transform:uppercase;vertical-align:.14em;color:var(--paper);background:var(--soft);white-space:nowrap}
.badge.fail,.badge.invalid{background:var(--red)}.badge.warning,.badge.inconclusive{background:var(--amber)}.badge.pass{background:var(--green)}
section.failures{padding-top:20px}
.failures nav{margin:0 0 16px}.failures nav ol{margin:0;padding:0;list-style:none;color:var(--soft);overflow-wrap:anywhere}
.failures nav li+li{margin-top:4px}.failures nav .badge{min-width:84px;margin-right:4px;text-align:center}
section.failures>details.failure{margin:0 0 12px;padding:0;border:1px solid var(--line);border-radius:10px}
.failure>summary{padding:14px 20px}.failure h2{display:inline;font-size:20px;margin-left:4px}
.failure summary .subject{font-size:inherit}.failure summary .badge{font-size:12px;color:var(--paper)}
.failure>.body{display:grid;grid-template-columns:minmax(0,5fr) minmax(0,6fr);gap:20px 32px;margin:0;padding:0 20px 20px;align-items:start;scroll-margin-top:96px}
.body>.timeline,.body>.facts,.body:not(:has(.source))>.diagnosis{grid-column:1/-1}.body>.facts{margin:0}
.body>.facts div{grid-template-columns:90px minmax(0,1fr)}
.diagnosis{overflow-wrap:anywhere;max-width:50em}.diagnosis p+p{margin-top:8px}.diagnosis p:last-child>code{display:block;margin-top:2px;padding:6px 10px}.diagnosis strong{color:var(--red)}
.source{background:var(--strip);border-radius:6px;overflow:hidden;font:12.5px/1.6 ${MONOSPACE}}
.source figcaption{padding:6px 12px;font-weight:600;overflow-wrap:anywhere}
.source pre{width:auto;min-width:0;padding:4px 0 6px;border-top:1px solid var(--line);border-radius:0;font:inherit;white-space:pre-wrap;overflow-wrap:anywhere;tab-size:2}
.source pre>span{display:flex;gap:12px;width:auto;padding:0 12px}.source pre>span>span{min-width:0}
.source i{flex:none;min-width:3ch;text-align:right;font-style:normal;color:var(--soft);user-select:none}
.source .faulty{background:var(--red-strip);box-shadow:inset 3px 0 var(--red)}
.source mark{background:none;color:var(--red);font-weight:700;text-decoration:underline wavy;text-underline-offset:3px}
.timeline>.aside{margin-top:8px}
`;

/**
 * `--c` is the column of an element, and `--w` the number of columns that it crosses. `--mid` is the distance
 * from the top of a row to its dot.
 */
const diagramCss = `
.sequence{--mid:12px;--pad:36px;--gap:120px;--x:14px 76px 0 calc(2*var(--pad) + (var(--n) - 1)*var(--gap)) minmax(0,1fr);font-size:13.5px;line-height:18px}
.sequence figcaption{display:flex;flex-wrap:wrap;justify-content:space-between;gap:4px 24px;padding:10px 0 4px;border-top:1px solid var(--line);color:var(--soft);font-size:13px}
.legend{display:flex;flex-wrap:wrap;gap:0 14px}.legend i{display:inline-block;width:14px;height:10px;margin-right:5px;border-radius:2px}
.legend .is-message{height:2px;vertical-align:3px;background:var(--go)}.legend .is-fault{background:var(--amber-strip);box-shadow:inset 0 0 0 1px var(--amber)}
.legend .is-connection{width:4px;background:var(--green)}.legend .is-evidence{width:7px;border:2px solid var(--red);border-right:0;border-radius:0}
.sequence .top{position:sticky;top:0;z-index:3;background:var(--paper);border-bottom:1px solid var(--line)}
.controls{display:flex;flex-wrap:wrap;gap:4px 20px;padding:6px 0 0}.controls label{cursor:pointer}.controls input{margin:0 4px 0 0;vertical-align:-2px}
.sequence .heads,.sequence .rows,.sequence li{display:grid;grid-template-columns:var(--x)}
.sequence .heads{padding:6px 0}.heads b{position:absolute;left:calc(var(--pad) + var(--c)*var(--gap));transform:translateX(-50%);max-width:var(--gap);overflow:hidden;text-overflow:ellipsis;white-space:nowrap}
.sequence ol,.sequence .drawing{display:contents}
.sequence li{grid-column:1/-1;padding:3px 0;position:relative;scroll-margin-top:120px}
.sequence li::before{content:"";position:absolute;inset:0;z-index:-1;border-radius:4px}.sequence .rows{isolation:isolate}
.sequence li:hover::before{background:var(--strip)}
.sequence .time{grid-area:1/2;padding-right:8px;text-align:right;color:var(--soft);font-size:12.5px;white-space:nowrap}
.sequence li:not(:hover,.is-evidence) .repeated{opacity:0}
.sequence .lanes{grid-area:1/4;position:relative}
.sequence .what{grid-area:1/5;min-width:0;overflow-wrap:anywhere;position:relative}.what b{font-weight:600;color:var(--soft);margin-right:4px}
.lanes i{position:absolute;top:5px;left:calc(var(--pad) + var(--c)*var(--gap) - 4px);width:8px;height:8px;border-radius:50%;background:currentColor;box-shadow:0 0 0 1.5px var(--paper)}
li.is-message{color:var(--go)}li.is-log{color:var(--soft)}li.is-fault{color:var(--amber);font-weight:600}li.is-up{color:var(--green);font-weight:600}li.is-down{font-weight:600}
li.is-error,li.is-evidence{color:var(--red);font-weight:650}.sequence li.is-evidence::before{background:var(--red-strip)}
.rows:has(.bracket) li.is-evidence::after{content:"";position:absolute;left:3px;top:calc(var(--mid) - 1px);width:11px;height:2px;background:var(--red)}
.sequence li.is-collapsed,.sequence li.is-silence{color:var(--soft);font-style:italic;padding:6px 0;margin:3px 0}
.sequence li.is-collapsed::before{background:var(--strip)}
.sequence li.is-silence::before{border:dashed var(--mute);border-width:1px 0;border-radius:0;opacity:.6}
.sequence .time{font-style:normal;font-weight:400}
.skipped label{grid-column:5;justify-self:start;padding:0 8px;border:1px solid var(--line);border-radius:10px;background:var(--paper);color:var(--soft);font-size:12px;cursor:pointer}.skipped label:hover{color:var(--go);border-color:var(--go)}
.drawing>*{grid-column:4;justify-self:start;position:relative;top:var(--mid);left:calc(var(--pad) + var(--c)*var(--gap));width:calc(var(--w)*var(--gap));pointer-events:none}
.drawing>svg{height:0;min-height:100%;overflow:visible;stroke:var(--go);stroke-width:1.2}.drawing>.level{height:1px;min-height:0;stroke-dasharray:1 3}
.drawing>.defs{position:absolute;width:0;min-height:0}.defs path{fill:var(--go);stroke:none}
.drawing>.lifeline{top:0;width:1px;margin-left:-.5px;background:var(--mute);opacity:.55}
.drawing>.connection{width:4px;margin-left:-2px;background:var(--green)}
.drawing>.node-fault,.drawing>.link-fault{width:calc(var(--w)*var(--gap) + 18px);margin-left:-9px;border-radius:5px;background:var(--amber-strip)}
.drawing>.node-fault{box-shadow:inset 0 0 0 1px var(--amber)}
.drawing>.bracket{grid-column:1;left:3px;width:2px;background:var(--red)}
.drawing>.endless{margin-bottom:var(--mid)}
.drawing>.lost{height:0;width:calc(var(--w)*var(--gap)*.55);border-top:1.2px dashed var(--go)}
.drawing>.leftward{margin-left:calc(var(--w)*var(--gap)*.45)}
.lost::after{content:"×";position:absolute;right:-8px;top:-11px;color:var(--red);font:700 17px/18px system-ui,sans-serif}.leftward::after{right:auto;left:-8px}
.sequence:has(input:not(:checked)) .rest,.sequence:has(input:checked) .brief{display:none}
.sequence:has(input:not(:checked)) .starts-hidden{margin-top:calc(-2*var(--mid))}
.sequence:has(input:not(:checked)) .ends-hidden:not(.endless){margin-bottom:calc(2*var(--mid))}
`;

/** On a wide screen, the text of two nodes stands on either side of their lifelines. */
const responsiveCss = `
@media (min-width:860px){.mirrored{--pad:18px;--gap:190px;--x:14px 76px minmax(0,1fr) calc(2*var(--pad) + var(--gap)) minmax(0,1fr)}
.mirrored .left .what{grid-column:3;text-align:right}.mirrored .what b{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}
.mirrored .skipped label{grid-column:4;justify-self:center}}
@media (max-width:859px){.failure>.body{grid-template-columns:minmax(0,1fr)}.sequence{--gap:84px}}
@media (max-width:680px){section.failures>details.failure{border-width:1px 0 0;border-radius:0}.failure>summary{padding:12px 0}.failure>.body{padding:0 0 16px;gap:14px}.failure h2{font-size:17px}
.diagnosis{font-size:15px}.body>.facts div{grid-template-columns:minmax(0,1fr)}
.sequence{--pad:15px;--gap:42px;--x:10px 54px 0 calc(2*var(--pad) + (var(--n) - 1)*var(--gap)) minmax(0,1fr);font-size:13px}
.heads .time{visibility:hidden}.sequence .time{padding-right:2px;font-size:11px}.heads b{font-size:10.5px}.rows:has(.bracket) li.is-evidence::after{width:5px}}
@media print{section.failures,.sequence{break-inside:auto}.sequence .top{position:static}}
`;

export const failuresCss: string = [coloursCss, failureCss, diagramCss, responsiveCss].join('');
