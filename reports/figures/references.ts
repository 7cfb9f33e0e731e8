/** Generates BibTeX entries for flatline and for the papers that detectors cite as their source. */
import { detectors } from '../../detectors/index.ts';
import { escapeLatex } from './latex.ts';

interface Reference {
  readonly key: string;
  /** The authors in BibTeX form, as in "Last, First and Last, First". */
  readonly author: string;
  /**
   * The paper's title. It must be spelled exactly as in a detector's `cite` text, because papers are matched
   * to detectors by title.
   */
  readonly title: string;
  readonly year: number;
  readonly journal?: string;
  /** The journal's volume and number, as in "51(5)". */
  readonly issue?: string;
  readonly booktitle?: string;
  readonly institution?: string;
  readonly number?: string;
}

const JAIST = 'Japan Advanced Institute of Science and Technology';

const references: readonly Reference[] = [
  {
    key: 'aguilera2020',
    author:
      'Aguilera, Marcos K. and Ben-David, Naama and Guerraoui, Rachid and Marathe, Virendra J. and Xygkis, Athanasios and Zablotchi, Igor',
    title: 'Microsecond Consensus for Microsecond Applications',
    year: 2020,
    booktitle: 'USENIX Symposium on Operating Systems Design and Implementation (OSDI)',
  },
  {
    key: 'bertier2002',
    author: 'Bertier, Marin and Marin, Olivier and Sens, Pierre',
    title: 'Implementation and Performance Evaluation of an Adaptable Failure Detector',
    year: 2002,
    booktitle: 'International Conference on Dependable Systems and Networks (DSN)',
  },
  {
    key: 'chandra1996',
    author: 'Chandra, Tushar Deepak and Toueg, Sam',
    title: 'Unreliable Failure Detectors for Reliable Distributed Systems',
    year: 1996,
    journal: 'Journal of the ACM',
    issue: '43(2)',
  },
  {
    key: 'chen2002',
    author: 'Chen, Wei and Toueg, Sam and Aguilera, Marcos Kawazoe',
    title: 'On the Quality of Service of Failure Detectors',
    year: 2002,
    journal: 'IEEE Transactions on Computers',
    issue: '51(5)',
  },
  {
    key: 'defago2005',
    author: 'Défago, Xavier and Urbán, Péter and Hayashibara, Naohiro and Katayama, Takuya',
    title: 'Definition and Specification of Accrual Failure Detectors',
    year: 2005,
    booktitle: 'International Conference on Dependable Systems and Networks (DSN)',
  },
  {
    key: 'hayashibara2004kappa',
    author: 'Hayashibara, Naohiro and Défago, Xavier and Katayama, Takuya',
    title: 'Flexible Failure Detection with κ-FD',
    year: 2004,
    institution: JAIST,
    number: 'IS-RR-2004-006',
  },
  {
    key: 'hayashibara2004phi',
    author: 'Hayashibara, Naohiro and Défago, Xavier and Yared, Rami and Katayama, Takuya',
    title: 'The φ Accrual Failure Detector',
    year: 2004,
    booktitle: 'IEEE International Symposium on Reliable Distributed Systems (SRDS)',
  },
  {
    key: 'hyndman1996',
    author: 'Hyndman, Rob J. and Fan, Yanan',
    title: 'Sample Quantiles in Statistical Packages',
    year: 1996,
    journal: 'The American Statistician',
    issue: '50(4)',
  },
  {
    key: 'jacobson1988',
    author: 'Jacobson, Van',
    title: 'Congestion Avoidance and Control',
    year: 1988,
    booktitle: 'ACM SIGCOMM',
  },
  {
    key: 'liu2017',
    author: 'Liu, Jiaxi and Wu, Zhibo and Wu, Jin and Dong, Jian and Zhao, Yao and Wen, Dongxin',
    title: 'A Weibull distribution accrual failure detector for cloud computing',
    year: 2017,
    journal: 'PLoS ONE',
    issue: '12(3)',
  },
  {
    key: 'rfc6298',
    author: 'Paxson, Vern and Allman, Mark and Chu, Jerry and Sargent, Matt',
    title: 'Computing TCP’s Retransmission Timer',
    year: 2011,
    institution: 'IETF',
    number: 'RFC 6298',
  },
  {
    key: 'roberts1959',
    author: 'Roberts, S. W.',
    title: 'Control Chart Tests Based on Geometric Moving Averages',
    year: 1959,
    journal: 'Technometrics',
    issue: '1(3)',
  },
  {
    key: 'satzger2007',
    author: 'Satzger, Benjamin and Pietzowski, Andreas and Trumler, Wolfgang and Ungerer, Theo',
    title: 'A New Adaptive Accrual Failure Detector for Dependable Distributed Systems',
    year: 2007,
    booktitle: 'ACM Symposium on Applied Computing (SAC)',
  },
  {
    key: 'tomsic2015',
    author: 'Tomsic, Alejandro Z. and Sens, Pierre and Garcia, João and Arantes, Luciana and Sopena, Julien',
    title: '2W-FD: A Failure Detector Algorithm with QoS',
    year: 2015,
    booktitle: 'IEEE International Parallel and Distributed Processing Symposium (IPDPS)',
  },
  {
    key: 'xiong2007',
    author: 'Xiong, Naixue and Défago, Xavier',
    title: 'ED FD: Improving the Phi Accrual Failure Detector',
    year: 2007,
    institution: JAIST,
    number: 'IS-RR-2007-007',
  },
  {
    key: 'xiong2012',
    author:
      'Xiong, Naixue and Vasilakos, Athanasios V. and Wu, Jie and Yang, Y. Richard and Rindos, Andy and Zhou, Yuezhi and Song, Wen-Zhan and Pan, Yi',
    title: 'A Self-tuning Failure Detection Scheme for Cloud Computing Service',
    year: 2012,
    booktitle: 'IEEE International Parallel and Distributed Processing Symposium (IPDPS)',
  },
];

/**
 * Returns the BibTeX entries for flatline and for the papers of the named detectors.
 * @param version The version of flatline that produced the results.
 */
export function renderBibtex(version: string, names: readonly string[]): string {
  const cites = names.flatMap((name) => (Object.hasOwn(detectors, name) ? [detectors[name]!.cite] : []));
  const used = references.filter(({ title }) => cites.some((cite) => cite.includes(title)));
  const flatlineEntry = formatEntry('misc', 'flatline', {
    author: 'The Flatline authors',
    title: 'flatline: a benchmark and chaos-testing harness for heartbeat failure detectors',
    howpublished: `Computer software, version ${version}`,
  });
  return [flatlineEntry, ...used.map(formatReference)].join('\n');
}

function formatReference({ key, issue = '', ...fields }: Reference): string {
  const { journal, booktitle } = fields;
  const [, volume, number] = /^(\d+)\((\d+)\)$/.exec(issue) ?? [];
  const kind = journal ? 'article' : booktitle ? 'inproceedings' : 'techreport';
  return formatEntry(kind, key, { ...fields, ...(volume && { volume, number: number! }) });
}

/**
 * Formats a BibTeX entry. Double braces preserve the case of a title, and stop BibTeX from splitting a group
 * author into first and last names.
 */
function formatEntry(kind: string, key: string, fields: Readonly<Record<string, string | number>>): string {
  const lines = Object.entries(fields).map(([name, value]) => {
    const text = escapeLatex(String(value));
    const isWhole = name === 'title' || (name === 'author' && !text.includes(','));
    return `  ${name} = ${isWhole ? `{{${text}}}` : `{${text}}`},\n`;
  });
  return `@${kind}{${key},\n${lines.join('')}}\n`;
}
