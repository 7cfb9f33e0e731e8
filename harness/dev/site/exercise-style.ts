/** CSS for the in-page exercises, and for the pictures that only chapters 2 to 4 have. */
export const exerciseCss: string = `
.js .exercise{margin-top:20px;border:1px solid var(--line);border-left:3px solid var(--mute);border-radius:6px;padding:14px 18px 4px;font-size:15px;line-height:1.5}.js .exercise[data-state=solved]{border-left-color:var(--go)}
.editor{display:block}.editor span{display:block;font-size:13px;color:var(--soft);margin-bottom:4px}
.editor :is(textarea,input){display:block;box-sizing:border-box;font:13px/1.55 ui-monospace,Menlo,Consolas,monospace;color:var(--text);background:var(--paper);border:1px solid var(--mute);border-radius:6px;padding:10px 12px}
.editor textarea{width:100%;white-space:pre;overflow-x:auto;resize:vertical;tab-size:2}.editor input{width:9em;font-size:17px}
.exercise .row{margin-top:12px}.exercise .row small{color:var(--soft)}.exercise .run-it{min-width:96px}
.feedback{overflow-wrap:anywhere;margin-bottom:14px}.feedback .headline{font-weight:650;font-size:16px}[data-state=solved] .feedback .headline{color:var(--go)}.feedback .said{margin-top:8px}.said b{margin-right:6px;font-weight:400;color:var(--soft)}
.feedback.old:has(.headline)::before{content:"You have changed your answer since this run.";display:block;margin-top:12px;color:var(--soft);font-style:italic}
article .ticks{list-style:none;padding:0;margin-top:10px}.ticks li{display:grid;grid-template-columns:24px minmax(0,1fr)}.ticks b{font-weight:500}.ticks small{grid-column:2;color:var(--soft);font-size:14px}
.tick-mark{font-weight:700;color:var(--soft)}.is-pass .tick-mark{color:var(--go)}.is-fail .tick-mark{color:var(--bad)}
.exercise details{margin-top:10px}.exercise .home,.feedback details{border-bottom:0}.feedback details{border-top:0}
@media (max-width:680px){.js .exercise{padding:12px 10px 2px}.exercise .row small{display:none}}
@media print{.exercise>:is(.editor,.row,.feedback){display:none}}
@media (pointer:coarse){.editor textarea{font-size:16px}}
.curve.steady{stroke:var(--soft);stroke-opacity:1;stroke-dasharray:5 4}.curve.follows{stroke:var(--go);stroke-opacity:1}svg .follows-name{fill:var(--go)}
.lab .key .plain{background:var(--strip);box-shadow:inset 0 0 0 1px var(--line)}.js .asks:not(.answered) .key{display:none}
#gaps .state,#tries .state,#phi .state{fill:var(--mute);stroke:none}#tries .key .plain{background:var(--mute)}
`;
