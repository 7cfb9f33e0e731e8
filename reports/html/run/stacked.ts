/**
 * Responsive tables. If a table is too wide for a phone, each row becomes a grid of labelled cells, so that
 * every column stays visible.
 */

/**
 * Styles for responsive tables. The ID selector `#main\:` raises the specificity above the rules of the
 * enclosing sections.
 */
export const responsiveTableCss = `
@media (max-width:680px){.stacked,.stacked tbody{display:block}.stacked thead{display:none}
.stacked tr{display:grid;grid-template-columns:repeat(auto-fill,minmax(80px,1fr));gap:8px 6px;padding:10px 4px;border-top:1px solid var(--line);font-size:14px}
#main\\: .stacked tr>*{border:0;padding:0;min-width:0;text-align:left;white-space:normal;overflow-wrap:anywhere}
.stacked td:empty{display:none}.stacked th{grid-column:1/-1;font-weight:600}.stacked .today>th{text-indent:8px}
.stacked td::before{content:attr(data-head);display:flex;align-items:end;min-height:2.6em;font-size:12px;line-height:1.3;color:var(--soft)}}
`;
