/** CSS that only the pages about systems use. */
export const systemPagesCss = `
.waits-of{margin-top:28px;font-size:15px;--now:100%}.waits-of output{font-variant-numeric:tabular-nums;font-weight:600}.waits-of [hidden]{display:none}
article .waits-of ol{list-style:none;padding:0;margin:0}
.waits-of li,.waits-of .marks{display:grid;grid-template-columns:230px minmax(0,1fr) 92px;gap:0 14px;align-items:center}
article .waits-of li{margin:0;padding:7px 0;border-top:1px solid var(--line);line-height:1.3}.waits-of .time{text-align:right;white-space:nowrap}.waits-of .mine .time{font-weight:650}
.waits-of .marks{margin-top:18px;font-size:12px;color:var(--soft)}.waits-of .marks span{position:relative;height:22px}.waits-of .marks i{position:absolute;font-style:normal;white-space:nowrap;transform:translateX(-50%)}
.waits-of .bar{margin:0;height:14px;--fill:var(--text);background:linear-gradient(90deg,var(--fill) min(var(--now),var(--typical)),var(--mute) 0 var(--typical),var(--line) 0 var(--longest),transparent 0);print-color-adjust:exact}
.waits-of .waiting .bar{--fill:var(--bad)}.waits-of .waiting .time{color:var(--bad)}
.waits-of figcaption{color:var(--soft);font-size:13px;margin-top:10px}
@media (max-width:680px){.waits-of li,.waits-of .marks{grid-template-columns:minmax(0,1fr) auto;gap:4px 14px}.waits-of .bar,.waits-of .marks span+span{grid-column:1/-1;grid-row:2}.waits-of .marks span:first-child{display:none}}
`;
