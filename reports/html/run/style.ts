/**
 * The styles that only the run page needs. They are separate from ../style.ts, which every page of the
 * documentation site also includes.
 */
import { budgetCss } from './budget.ts';
import { chartCss } from './chart-style.ts';
import { overheadCss } from './overhead/style.ts';
import { repeatedCss } from './repeated.ts';
import { stackedCss } from './stacked.ts';

export const runCss: string = [budgetCss, chartCss, overheadCss, repeatedCss, stackedCss].join('');
