/**
 * Styles for the overhead section. Below 760 px, each row of a traffic table becomes a grid of labelled
 * cells.
 */
export const overheadCss = `
.overhead .top{display:flex;flex-wrap:wrap;gap:8px 24px;justify-content:space-between;align-items:center}
.overhead input{font:inherit;color:inherit;background:none;border:1px solid var(--mute);border-radius:6px;padding:5px 10px;width:7.5em;margin-left:6px}
.overhead input:invalid{border-color:var(--bad);outline-color:var(--bad)}.overhead input:valid+small{display:none}.overhead .top label{text-align:right}
.overhead table{width:100%;margin-top:12px}
.overhead th,.overhead td{padding:8px 10px;border-top:1px solid var(--line);text-align:right;vertical-align:top}
.overhead thead th{border:0;color:var(--soft);font-size:13px;vertical-align:bottom}
.overhead th:first-child,.overhead .words{text-align:left}
.overhead tbody th{overflow-wrap:anywhere;min-width:5.5em}
.overhead small{display:block;font-size:12px;font-weight:400}.overhead small:not(.bad){color:var(--soft)}
.costs{font-size:15px;table-layout:fixed}.costs i{display:block;height:6px;margin:4px 0 0 auto;border-radius:3px;background:var(--soft)}
.links{font-size:15px}.links tbody th{font-weight:600}.links .words{padding-left:3%}
.overhead .say{margin-top:12px;font-size:14px;max-width:60em}
.cards{display:grid;grid-template-columns:repeat(auto-fill,minmax(min(100%,320px),1fr));gap:32px 48px;margin-top:40px;font-size:14px}
.cards table{margin:4px 0 8px}.cards th,.cards td{padding:6px 0 6px 10px}.cards th:first-child{padding-left:0}.cards p{margin-top:6px;overflow-wrap:anywhere}
@media (min-width:760px){.links td:not(.words){white-space:nowrap}}
@media (max-width:759px){.costs{font-size:13px}.overhead .costs :is(th,td){padding:8px 2px}
.links thead{display:none}.links,.links tbody{display:block}
.links tr{display:grid;grid-template-columns:repeat(3,minmax(0,1fr));gap:10px 4px;padding:12px 4px;border-top:1px solid var(--line);font-size:14px}
.overhead .links th,.overhead .links td{border:0;padding:0;text-align:left;overflow-wrap:anywhere}.links th{grid-column:1/-1}
.links td::before{content:attr(data-head);white-space:pre-line;line-height:1.3;display:block;font-size:12px;color:var(--soft)}.links td:nth-last-child(3):not(:nth-child(2)){grid-column:1}}
`;
