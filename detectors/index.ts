/** All built-in detectors. To add one, import it and list it here. */
import type { DetectorDefinition } from '../harness/base/detector.ts';
import * as akka from './akka.ts';
import * as aten from './aten.ts';
import * as bertier from './bertier.ts';
import * as cassandra from './cassandra.ts';
import * as chen from './chen.ts';
import * as controlChart from './control-chart.ts';
import * as ewma from './ewma.ts';
import * as exponential from './exponential.ts';
import * as fixed from './fixed.ts';
import * as hazelcast from './hazelcast.ts';
import * as increasing from './increasing.ts';
import * as kappa from './kappa.ts';
import * as missed from './missed.ts';
import * as nfdS from './nfd-s.ts';
import * as nfdU from './nfd-u.ts';
import * as phi from './phi.ts';
import * as pullScore from './pull-score.ts';
import * as quantile from './quantile.ts';
import * as rto from './rto.ts';
import * as satzger from './satzger.ts';
import * as sfd from './sfd.ts';
import type { DetectorListing } from './shared/listing.ts';
import * as twoWindow from './two-window.ts';
import * as weibull from './weibull.ts';

interface DetectorModule {
  readonly default: DetectorDefinition;
  readonly listing: DetectorListing;
}

const modules: Readonly<Record<string, DetectorModule>> = {
  fixed,
  missed,
  increasing,
  'nfd-s': nfdS,
  'nfd-u': nfdU,
  chen,
  bertier,
  rto,
  'two-window': twoWindow,
  sfd,
  phi,
  akka,
  hazelcast,
  cassandra,
  exponential,
  weibull,
  satzger,
  aten,
  kappa,
  quantile,
  ewma,
  'control-chart': controlChart,
  'pull-score': pullScore,
};

function collect<Key extends keyof DetectorModule>(key: Key): Readonly<Record<string, DetectorModule[Key]>> {
  return Object.fromEntries(Object.entries(modules).map(([name, module]) => [name, module[key]]));
}

// The annotations let a bundler leave out the detectors of a page that does not use them.
export const detectors = /* @__PURE__ */ collect('default');
export const listings = /* @__PURE__ */ collect('listing');
