import { defineElasticsearchSystem } from './elasticsearch.ts';

const file = {
  name: 'opensearch.yml',
  format: 'yaml',
  own: /^(?:cluster\.name|node\.(?:name|roles)|discovery\.|path\.data|network\.host)\S*:/m,
} as const;

export default defineElasticsearchSystem(
  {
    title: 'OpenSearch',
    version: 'OpenSearch@04b4cb6',
    source: 'FollowersChecker.java',
    verified: 'source',
    longest: 60_000,
    file: {
      ...file,
      note: 'Apply the change with a rolling restart of the nodes. follower_check.timeout can also be changed at runtime through the cluster settings API.',
    },
  },
  {
    title: 'OpenSearch, checks of the cluster manager',
    version: 'OpenSearch@015c9e9',
    source: 'LeaderChecker.java',
    verified: 'source',
    file: { ...file, note: 'Apply the change with a rolling restart of the nodes.' },
  },
);
