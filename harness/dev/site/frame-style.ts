/** CSS for the game on the front page, the navigation around the chapters, and printing. */

const gameCss = `
#game h1{font-size:clamp(44px,7vw,80px);line-height:1.05;letter-spacing:-.035em;padding-top:44px}
#game .lead{margin-top:12px;max-width:52em}#game .stage{margin-top:16px;min-height:clamp(160px,100svh - 390px,300px)}
.pulse{fill:none;stroke:var(--text);stroke-width:3;stroke-linejoin:round;stroke-linecap:round}.whole .pulse{stroke-width:1.5}.tip{fill:var(--go)}
#game .claim rect{fill:var(--go);opacity:.25}#game .mistake rect{fill:var(--bad);opacity:.25}#game .claim text{fill:var(--go)}#game .mistake text{fill:var(--bad)}#game :is(.claim,.mistake) text{font-size:16px;font-weight:650}#game .silence{font-size:18px;fill:var(--soft)}
.story .state{stroke:var(--mute)}.story .key{margin-top:4px;gap:0 16px}.story h2{font-size:15px;letter-spacing:0;margin-bottom:2px}.story>div:has(+div){margin-bottom:-8px}.story>div:has(+div) .tick{display:none}.still .story{margin-top:24px}
.act{display:flex;flex-wrap:wrap;gap:12px 16px;align-items:center;margin-top:16px}.act small{color:var(--soft);font-size:14px}
.act .big{font-size:26px;font-weight:650;min-width:280px;min-height:76px;border-radius:12px;border:0;background:var(--go);color:var(--paper);touch-action:manipulation}.act .big:active{transform:translateY(2px)}
[data-state=running] .big{background:var(--bad)}[data-state=over] .act .big{font-size:20px;min-width:140px;min-height:52px;border-radius:8px}.act .share{font-size:17px;min-height:52px;min-width:170px;border-radius:8px}
#game:not([data-state=over]) .share,#game:not([data-state=running],[data-state=paused]) .pause,[data-state=over] .act small{display:none}
#game .why{margin-top:28px;color:var(--soft)}#game :is(.why,.what) a{font-weight:600}
#game .what{margin-top:20px;max-width:none;padding:16px 20px;border-radius:8px;background:var(--go-strip);font-size:18px}#game .what a{white-space:nowrap}
#playground{margin-top:96px}#playground>h2{font-size:clamp(26px,3vw,36px)}
@media (hover:none){.act .keys{display:none}}
@media (max-width:680px){#game h1{padding-top:20px}#game .lead{font-size:17px;line-height:1.4;margin-top:8px}#game .stage{min-height:clamp(160px,100svh - 350px,250px);margin-top:12px}.act{margin-top:12px}.act .big{flex:1 0 100%;min-width:0}[data-state=over] .act .big{flex:1;min-width:0}.act small{flex:1}.story .whole{margin-bottom:-6px}.story>div:has(+div){margin-bottom:-14px}.story h2{margin-bottom:0}.story h2+.rows{margin-top:-4px}#playground{margin-top:64px}}
`;

const courseCss = `
.chapters{display:block;margin-top:32px;font-size:13px;line-height:1.25}.chapters+h1{padding-top:24px}
article .chapters p{display:flex;justify-content:space-between;gap:16px;margin:0;font-size:14px;color:var(--soft);white-space:nowrap}.chapters .resume{overflow:hidden;text-overflow:ellipsis}
article .chapters ol{display:grid;grid-auto-flow:column;grid-auto-columns:minmax(0,1fr);gap:6px;list-style:none;padding:0;margin:8px 0 0}article .chapters li{margin:0}
.chapters li a{display:block;min-height:36px;border-top:4px solid var(--line);padding-top:6px;color:var(--soft);text-decoration:none;font-size:12px}.chapters li a:hover{border-color:var(--mute);color:var(--text)}
.chapters .finished a{border-color:var(--go)}.chapters .finished b::after{content:" ✓";color:var(--go)}.chapters li a[aria-current]{border-color:var(--text);color:var(--text)}
article .ways{display:grid;grid-template-columns:1fr 1fr;gap:16px;list-style:none;padding:0;margin-top:28px;font-size:15px;line-height:1.45}article .ways li{position:relative;margin:0;padding:16px 18px;border-radius:8px;background:var(--go-strip)}.ways a{display:block;font-size:18px;font-weight:650}
:is(.ways,.cards h3) a::after{content:"";position:absolute;inset:0}.ways+section{padding-top:40px}
article .cards{list-style:none;padding:0;font-size:15px;line-height:1.45}article .cards li{position:relative;display:grid;grid-template-columns:300px minmax(0,1fr);gap:12px 28px;align-items:center;margin:0;padding:20px 0;border-top:1px solid var(--line)}
article .cards h3{margin:0;font-size:20px;line-height:1.25}.cards h3 a{color:inherit;text-decoration:none}.cards li:hover h3 a{color:var(--go);text-decoration:underline}article .cards p{margin-top:6px}.cards .resume{position:relative;line-height:32px}
.emblem svg{width:100%;height:170px}
.progress,.progress>span{display:flex;gap:5px;align-items:center;color:var(--soft);font-size:14px}.progress>span{margin-left:14px}.ticked{margin-left:4px}.progress i{width:18px;height:18px;border:1px solid var(--mute);border-radius:50%;font:700 11px/16px system-ui,sans-serif;text-align:center}.progress .on{background:var(--go);border-color:var(--go);color:var(--paper)}.progress .on::before{content:"✓"}
@media screen{.js .lab.asleep>:not(figcaption,.wake),.lab:not(.asleep) .wake{display:none}}
#calculator{margin-top:24px;border-top:2px solid var(--text);border-bottom:1px solid var(--line);padding:16px 0}
.fields{display:grid;grid-template-columns:repeat(3,minmax(0,1fr));gap:16px;align-items:end;font-size:14px;line-height:1.3}.fields input{display:block;width:100%;margin-top:4px;padding:8px 10px;font:inherit;font-size:20px;color:inherit;background:var(--paper);border:1px solid var(--mute);border-radius:6px}.fields [aria-invalid=true]{border-color:var(--bad)}
#calculator .advice{margin:16px 0 12px;font-size:15px;line-height:1.45;min-height:84px}.advice b{font-weight:400;font-size:18px;white-space:nowrap}.advice strong{margin-right:6px;font-size:34px;line-height:1.2;letter-spacing:-.02em;color:var(--go)}.invalid .advice{color:var(--bad)}#calculator.invalid svg{visibility:hidden}#calculator .state{stroke:var(--mute)}#calculator~section{padding-top:32px}#print{margin-left:12px}
@media (max-width:680px){.chapters{margin-top:16px}.chapters li span{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}.chapters li a{text-align:center;font-size:14px}.chapters+h1{padding-top:12px}article .ways,article .cards li{grid-template-columns:minmax(0,1fr)}.fields{gap:8px}}
`;

/** Print styles, which show a page as it appears without JavaScript. */
const printCss = `
@page{margin:14mm 16mm}
@media print{
*{print-color-adjust:exact}
.needs-js,button,header nav,.manual,.chapters ol,.resume,.onward,.contents,footer{display:none!important}
header,main{padding:0}body.text main{display:block!important}h1{padding-top:16px;font-size:28px}.chapters{margin-top:8px}.chapters+h1{padding-top:4px}
article{font-size:14px;line-height:1.5}article .lead{font-size:16px}article h2{font-size:20px}article section,section{padding-top:24px;break-inside:auto}
h2,h3,summary,figcaption{break-after:avoid}tr,pre,.file,.cards li{break-inside:avoid}
.wide-only{display:block}.narrow-only{display:none}article pre{white-space:pre-wrap}.scroll{overflow:visible}
}
`;

export const gameCourseAndPrintCss: string = gameCss + courseCss + printCss;
