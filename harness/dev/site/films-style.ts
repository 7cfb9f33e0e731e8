/** CSS for the animations in the tutorial's chapters. */

const commonCss = `
.lab .pause{min-width:84px}.lab .row .pause{margin-left:auto}
.js .lab:not(.answered) .afterwards{display:none}.beside{display:flex;gap:16px;align-items:start;justify-content:space-between;min-height:56px}.beside .pause{margin-top:8px}.stage svg+svg{margin-top:14px}
.lab .result.told{color:var(--text);font-size:16px;min-height:4.5em}
.switch{display:inline-flex;gap:10px;align-items:center;min-height:44px;cursor:pointer}.switch input{width:22px;height:22px;margin:0;accent-color:var(--go)}
.drawn .large{font-size:18px;font-weight:650}.drawn text.mine{fill:var(--go)}.drawn .grid{stroke:var(--line)}
@media (max-width:680px){.lab .row button{min-height:44px}.lab .slider input{height:40px}}
`;

const clusterCss = `
.drawn .way{fill:none;stroke:var(--mute);stroke-opacity:.35;stroke-width:.75}.flying{stroke:var(--text);stroke-width:4;stroke-linecap:round}.flying.lost{stroke:var(--bad)}
.few .flying{stroke-width:3}.crowd .flying{stroke-width:1.5}.drawn .crowd .way{stroke-width:.3}.crowd .server{stroke-width:1}
.server{fill:var(--paper);stroke:var(--text);stroke-width:1.5}.server.knows{fill:var(--text)}.server.dead{fill:var(--bad-strip);stroke:var(--bad)}
.side-0{--side:var(--go);--side-strip:var(--go-strip)}.side-1{--side:var(--bad);--side-strip:var(--bad-strip)}
.server:is(.side-0,.side-1){fill:var(--side);stroke:var(--side)}.server.stopped{fill:var(--side-strip);stroke-dasharray:3 3}
.crown{fill:var(--text)}.server:is(.side-0,.side-1):not(.stopped)+g .crown{fill:var(--paper)}
.drawn .card{fill:var(--side-strip,var(--strip));stroke:var(--side,var(--line))}
.drawn .cut{stroke:var(--text);stroke-width:3;stroke-linecap:round}.drawn .hint{stroke:var(--go);stroke-width:2;stroke-dasharray:7 6}
#split .stage{cursor:crosshair}#split .whole{touch-action:none}
.lanes{display:grid;grid-template-columns:repeat(5,minmax(0,1fr));gap:12px 9px;margin-top:16px;text-align:center;font-size:13px;line-height:1.3}
.lanes button{width:100%;min-height:48px;padding:4px;font-size:14px;line-height:1.15}.lanes .net{aspect-ratio:1;margin:6px 0 2px;cursor:pointer}.lanes svg{width:100%}
.lanes .count{margin:0;min-height:1.3em;font-weight:600}.lanes .through .count{color:var(--go)}.lanes small{display:block;margin-top:2px;color:var(--soft);font-size:12px}
.drawn .course{fill:var(--strip)}.drawn .news{fill:var(--text)}.drawn .news.mine{fill:var(--go)}
article ol.steps{list-style:none;padding:0;display:grid;grid-template-columns:repeat(3,minmax(0,1fr));gap:8px 28px;font-size:15px;line-height:1.45}.steps svg{margin-bottom:8px}
.drawn .arrow{stroke:var(--go);fill:var(--go);stroke-width:1.5}.drawn .arrow.lost{stroke:var(--bad);fill:var(--bad)}
@media (max-width:680px){.lanes{grid-template-columns:repeat(6,minmax(0,1fr))}.lanes>*{grid-column:span 2}.lanes>:nth-child(4){grid-column:2/span 2}.lanes small{display:none}
article ol.steps{grid-template-columns:minmax(0,1fr)}.steps li{display:grid;grid-template-columns:124px 1fr;gap:16px;align-items:center}}
`;

const otherAnimationsCss = `
.drawn .mark{stroke:var(--go);stroke-width:2}.drawn .arm{stroke:var(--side);stroke-width:3;stroke-linecap:round}.drawn .goal{fill:var(--go-strip)}.drawn .kept{fill:var(--go)}
.lab .bell{display:flex;gap:10px;align-items:center;padding:10px 14px;border-radius:6px;background:var(--strip);font-weight:600}.bell svg{fill:currentColor;transform-origin:50% 10%}.lab .bell.rings{background:var(--bad);color:var(--paper)}
[data-cause][aria-disabled]{cursor:default}[data-cause][aria-disabled]:not(.correct,.mistaken){color:var(--soft);border-color:var(--line)}
.correct::before{content:"✓ "}.mistaken::before{content:"✗ "}button.mistaken{color:var(--bad);border-color:var(--bad);font-weight:600}
.causes{display:grid;grid-template-columns:repeat(auto-fill,minmax(min(220px,45%),1fr));align-items:stretch}.causes button{padding:4px 8px;line-height:1.2}
`;

export const chapterAnimationCss: string = commonCss + clusterCss + otherAnimationsCss;
