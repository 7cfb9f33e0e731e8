import { defineElasticsearchSystem } from './elasticsearch.ts';

const file = {
  name: 'opensearch.yml',
  format: 'yaml',
  own: /^(?:cluster\.name|node\.(?:name|roles)|discovery\.|path\.data|network\.host)\S*:/m,
} as const;

export default defineElasticsearchSystem(
  {
    title: 'OpenSearch',
    version: 'OpenSearch 3.2.0',
    source: 'FollowersChecker.java l.95–118, 374–457',
    verified: 'source',
    maxTimeout: 150_000,
    file: {
      ...file,
      note: 'Apply the change with a rolling restart of the nodes. follower_check.timeout can also be changed at runtime through the cluster settings API.',
    },
  },
  {
    title: 'OpenSearch, checks of the cluster manager',
    version: 'OpenSearch 3.2.0',
    source: 'LeaderChecker.java l.90–112, 283–386',
    verified: 'source',
    maxTimeout: 60_000,
    file: {
      ...file,
      note: 'Apply the change with a rolling restart of the nodes. leader_check.timeout can also be changed at runtime through the cluster settings API.',
    },
  },
);
