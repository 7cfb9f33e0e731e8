/** The site's style sheet: the CSS of the HTML report, plus the rules that only the site needs. */
import { sharedPageCss } from '../../../reports/html/style.ts';
import { exerciseCss } from './exercise-style.ts';
import { chapterAnimationCss } from './films-style.ts';
import { gameCourseAndPrintCss } from './frame-style.ts';
import { standingsCss } from './standings-style.ts';
import { systemPagesCss } from './systems/style.ts';

const baseCss = `
header a{color:inherit;text-decoration:none}header a:hover{text-decoration:underline}header nav{margin:0 0 0 auto;gap:4px 16px}header nav [aria-current]{color:var(--text);font-weight:600}
svg{display:block;max-width:100%;height:auto;overflow:visible;font-size:12px}svg text{fill:var(--text)}svg .tick{fill:var(--soft);font-size:11px}svg .soft{fill:var(--soft)}svg .strong{font-weight:600}svg .bad{fill:var(--bad)}
.timeline .name{font-weight:600;stroke:none}.beat{stroke:var(--mute);stroke-width:1.25}.beat.lost{stroke-dasharray:2 3}.cross,.crash{stroke:var(--bad);fill:none;stroke-width:1.5}.crash{stroke-width:3;stroke-linecap:round}
.dot{fill:var(--text)}.life{stroke:var(--text);stroke-width:2}.thin{stroke:var(--mute)}.state{fill:var(--strip);stroke:var(--line)}.patience{fill:var(--go-strip);stroke:var(--go);stroke-width:1;stroke-linejoin:round}
svg .wrong{fill:var(--bad);background:none}svg .right{fill:var(--text);background:none}.unnoticed{fill:var(--bad-strip);stroke:var(--bad);stroke-width:1}
svg .on-wrong,svg .on-right{fill:var(--paper);font-size:11px;font-weight:600}svg .on-unnoticed{fill:var(--bad);font-size:11px;font-weight:600}
.handle line{stroke:var(--go);stroke-width:2}.handle circle{fill:var(--go);stroke:var(--paper);stroke-width:2}.handle path{fill:none;stroke:var(--paper);stroke-width:1.5}.now{stroke:var(--go);stroke-width:1;stroke-dasharray:3 3}
.curve{fill:none;stroke:var(--mute);stroke-opacity:.55;stroke-width:1.5}.curve.mine{stroke:var(--text);stroke-opacity:1}.setting{fill:var(--text)}.tradeoff .here{fill:var(--go);stroke:var(--paper);stroke-width:2}.tradeoff .was{fill:var(--paper);stroke:var(--mute);stroke-width:3}
.halo{font-weight:650;paint-order:stroke;stroke:var(--paper);stroke-width:4px;stroke-linejoin:round}svg .here-name{fill:var(--go)}svg .was-name{fill:var(--soft)}
.stage{position:relative;touch-action:pan-y;-webkit-user-select:none;user-select:none;min-height:var(--tall,0)}.stage[data-drag]{cursor:ew-resize}.stage[data-click]{cursor:crosshair}
button{font:inherit;font-size:15px;color:var(--text);background:var(--paper);border:1px solid var(--mute);border-radius:6px;padding:7px 14px;cursor:pointer;min-height:40px}button:hover{border-color:var(--text)}button.main{background:var(--go);border-color:var(--go);color:var(--paper);font-weight:600}button[aria-pressed=true]{background:var(--text);border-color:var(--text);color:var(--paper)}button:disabled{opacity:.45;cursor:default}
input[type=range]{width:100%;accent-color:var(--go);margin:0;height:28px;display:block}
.slider{display:grid;grid-template-columns:1fr auto;gap:0 12px;font-size:15px}.slider input{grid-column:1/-1}.slider output{font-weight:600}.slider small{grid-column:1/-1;color:var(--soft);font-size:13px;line-height:1.35}
.key .k{width:18px;height:10px;border-radius:2px}.key .wrong{background:var(--bad)}.key .right{background:var(--text)}.key .unnoticed{background:var(--bad-strip);box-shadow:inset 0 0 0 1px var(--bad)}
.row{display:flex;flex-wrap:wrap;gap:8px;align-items:center}
html:not(.js) .needs-js{display:none!important}@media screen{.js .still{display:none}}
.wide-only{display:block}.narrow-only{display:none}
@media (max-width:680px){.wide-only{display:none}.narrow-only{display:block}}
`;

const articleCss = `
body.text main{display:grid;grid-template-columns:minmax(0,736px) 220px;gap:0 120px}
h1{padding-top:40px}article .lead{max-width:none}.meta{color:var(--soft);font-size:14px;margin-top:14px}
article{font-size:17px;line-height:1.6;overflow-wrap:break-word}article p,article ul,article ol{margin-top:14px}article ul,article ol{padding-left:22px}article li{margin-top:6px}
article section{padding-top:64px}article h2{font-size:26px}article h3{font-size:17px;margin-top:28px}
article dfn{font-style:normal;font-weight:650}
.contents{display:block;position:sticky;top:24px;max-height:calc(100vh - 48px);overflow-y:auto;align-self:start;margin-top:110px;font-size:14px;line-height:1.4}.contents b{font-size:13px;color:var(--soft);font-weight:400}.contents ol{list-style:none;padding:0;margin:8px 0 0}.contents li{margin-top:8px}.contents a{color:var(--soft);text-decoration:none}.contents a:hover{text-decoration:underline}.contents a[aria-current]{color:var(--text);font-weight:600}
.lab{margin-top:32px;border-top:2px solid var(--text);padding-top:14px;font-size:15px;line-height:1.5}
.lab figcaption b{display:block;color:var(--soft);font-weight:400;font-size:13px}.lab figcaption{text-wrap:balance;font-size:18px;font-weight:600;line-height:1.35;max-width:36em}
.lab .stage,.lab .still{margin-top:18px}.lab .row{margin-top:14px}.lab .slider{margin-top:12px}.lab .result{margin-top:10px;min-height:24px;color:var(--soft)}.lab button.press{min-width:150px;min-height:48px}
.found,section>details.found:first-of-type{border:0;border-left:3px solid var(--go);margin:20px 0 0;padding:0 0 2px 18px}.found summary{padding:4px 0;color:var(--go);font-weight:600;font-size:16px}.found[open]{padding-bottom:2px}.found>*{margin-left:0!important;margin-right:0!important}.found p:first-of-type{margin-top:4px}
article table{margin-top:18px;font-size:15px;line-height:1.45;width:100%}article th,article td{padding:9px 16px 9px 0;border-bottom:1px solid var(--line);vertical-align:top}article thead th{color:var(--soft);font-size:13px}article tbody th{font-weight:600}article .amount{text-align:right}article td.amount{white-space:nowrap}article td code{white-space:nowrap}
article pre{padding:14px 16px;overflow-x:auto;width:auto;min-width:0;white-space:pre;margin-top:14px}pre code{background:none;padding:0;font-size:13px;overflow-wrap:normal}
.file{position:relative;margin-top:18px}.file b{font-size:13px;color:var(--soft);font-weight:400}.file pre{margin-top:4px}.file .copy{position:absolute;right:0;top:-8px;font-size:13px;padding:2px 10px;min-height:28px}
#what-to-remember~ol{list-style:none;padding:0;counter-reset:r}#what-to-remember~ol li{border-top:1px solid var(--line);padding:12px 0 6px;counter-increment:r;display:grid;grid-template-columns:26px 1fr}#what-to-remember~ol li::before{content:counter(r);color:var(--mute);font-weight:650}
.task{list-style:none;margin-left:-22px}.task label{display:flex;gap:10px;align-items:baseline;margin-top:10px}.task input{accent-color:var(--go);width:16px;height:16px;flex:none;position:relative;top:2px}
.onward{display:grid;grid-template-columns:1fr 1fr;gap:24px;border-top:1px solid var(--line);padding-top:20px;margin-top:64px}.onward a{font-weight:600}.onward small{display:block;color:var(--soft);font-size:13px}.onward>:last-child{text-align:right}
.manual{display:none}
@media (min-width:1101px){body.in-manual main{grid-template-columns:190px minmax(0,1fr) 160px;gap:0 36px}.manual{display:block;order:-1;margin-top:36px;line-height:1.35}}
.manual b{display:block;margin-top:18px;font-size:13px}.manual ol{list-style:none;padding:0;margin:4px 0 0}.manual a{display:block;padding:3px 0;color:var(--soft);text-decoration:none}.manual a:hover{text-decoration:underline}.manual a[aria-current]{color:var(--go);font-weight:600}
@media (max-width:1100px){body.text main{grid-template-columns:minmax(0,736px)}.contents{display:none}}
@media (max-width:680px){article{font-size:16px}article .lead{font-size:18px;line-height:1.5}article section{padding-top:48px}article th,article td{padding-right:10px}.hide-small{display:none}}
`;

const interactivePageCss = `
.desk .lead{max-width:40em}
section.desk{margin-top:28px}.desk .row{justify-content:space-between;margin-bottom:18px}
.ahead{opacity:.16}.film{position:absolute;inset:0}.film .grid{opacity:0}
@media (prefers-reduced-motion:no-preference){.new>svg .handle :not(line){animation:nudge 1.4s .6s 3}@keyframes nudge{50%{transform:translateX(7px)}}}
.patient{display:grid;grid-template-columns:minmax(0,1fr) auto;gap:20px 40px;align-items:start;margin-top:14px;border-top:1px solid var(--line);padding-top:18px}
.patient .slider{font-size:17px}.patient .slider output{color:var(--go);font-size:20px}
.stats{margin-top:28px;border-top:1px solid var(--line);padding-top:22px}.stats .waits dd{opacity:.35}
.two{display:grid;grid-template-columns:minmax(0,1fr) minmax(0,1fr);gap:0 72px}.sliders{display:grid;gap:14px;margin-top:22px}.presets{margin-top:18px}.presets button{font-size:14px;padding:5px 12px}
#chart{cursor:ew-resize;touch-action:pan-y;min-height:300px;margin-top:20px}
.goals{list-style:none;padding:0;margin-top:20px;display:grid;grid-template-columns:repeat(3,minmax(0,1fr));gap:12px 56px;counter-reset:goal}
.goals li{border-top:2px solid var(--line);padding-top:12px;counter-increment:goal}.goals li::before{content:counter(goal);font-weight:650;color:var(--mute);margin-right:8px}.goals li.met{border-color:var(--go)}.goals li.met::before{content:"✓";color:var(--go)}
.goals p{color:var(--soft);font-size:14px;margin-top:4px;display:none}.goals .met p{display:block}
.run pre{padding:12px 16px;overflow-x:auto;min-width:0;width:auto;white-space:pre}.run{display:grid;grid-template-columns:minmax(0,1fr) auto;gap:12px;margin-top:16px;align-items:center}
.next{display:grid;grid-template-columns:repeat(3,minmax(0,1fr));gap:24px 56px;margin-top:20px}.next a{font-weight:600}
#file{padding:12px 16px;overflow-x:auto;min-width:0;width:auto}
@media (max-width:680px){.run pre{white-space:pre-wrap;overflow-wrap:anywhere}}
@media (max-width:900px){.two,.next,.goals{grid-template-columns:minmax(0,1fr)}.patient{grid-template-columns:minmax(0,1fr)}.run{grid-template-columns:minmax(0,1fr)}}
`;

const layoutCss = `
header{position:relative}.search{position:relative;margin:0}.search svg{display:none}.search input{font:inherit;color:var(--text);background:var(--paper);border:1px solid var(--line);border-radius:6px;padding:5px 10px;width:150px;min-height:32px}
.found-pages{position:absolute;right:0;top:38px;z-index:3;list-style:none;margin:0;padding:6px 0;width:min(420px,calc(100vw - 32px));max-height:70vh;overflow:auto;background:var(--paper);border:1px solid var(--mute);border-radius:6px}
.found-pages a{display:block;padding:8px 14px;color:var(--text);text-decoration:none}.found-pages a:hover,.found-pages a:focus{background:var(--strip)}.found-pages small{display:block;color:var(--soft)}.found-pages p{padding:8px 14px;color:var(--soft)}
/* an experiment shows its picture after the guess */
.js .asks:not(.answered) :is(.stage,.slider,.result,.row~.row){display:none}
pre mark{background:var(--bad-strip);color:var(--bad)}
img{max-width:100%;height:auto}
/* one row on a phone: the name leads to the front page, and the search is an icon until somebody uses it */
@media (max-width:1000px){header nav{flex-wrap:nowrap;overflow-x:auto;white-space:nowrap;padding-right:24px;scrollbar-width:none;mask:linear-gradient(to left,transparent,#000 24px)}header nav a{outline-offset:-2px}}
@media (max-width:680px){header{align-items:center;gap:10px;padding-top:8px;font-size:13px}header nav{font-size:13px;gap:12px}header nav a{padding:12px 0}
.search{position:static;flex:none;width:28px;height:40px}.search svg{display:block;position:absolute;right:18px;top:20px;fill:none;stroke:var(--soft);stroke-width:2;stroke-linecap:round;pointer-events:none}
.search input{position:absolute;right:8px;top:10px;width:40px;height:40px;font-size:16px;opacity:0}.search:is(:focus-within,:has(ol:not([hidden]))) input{right:16px;width:calc(100% - 32px);opacity:1;z-index:2}.found-pages{right:16px;top:54px}}
`;

export const siteCss: string = [
  sharedPageCss,
  baseCss,
  articleCss,
  interactivePageCss,
  standingsCss,
  systemPagesCss,
  chapterAnimationCss,
  exerciseCss,
  layoutCss,
  gameCourseAndPrintCss,
].join('');
