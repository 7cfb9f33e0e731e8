import { expect, test } from 'vitest';
import { resolveCurrentConfiguration } from '../../../app/api/setting-in-use.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { describeSettingsSource } from './settings-file.ts';

test('says where the values of today come from, also if the file has none', async () => {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'a.conf': 'akka.cluster.failure-detector.threshold = 12',
    'b.conf': 'name = shop',
  });
  const basisOf = async (file: string | undefined) => {
    const settings = file && `${folder}/${file}`;
    const { system, settingsFile } = await resolveCurrentConfiguration({ system: 'akka', settings });
    return describeSettingsSource(
      { today: system!.today, ...(settingsFile && { settingsFile }) },
      system!.system,
    );
  };
  expect(await basisOf('a.conf')).toMatch(
    /a\.conf: threshold 12 \(line 1\)\. Defaults for 8 other settings\.$/,
  );
  expect(await basisOf('b.conf')).toMatch(
    /No value was read from \S+b\.conf, so this assumes the defaults: acc/,
  );
  expect(await basisOf(undefined)).toMatch(/^This assumes the defaults: acceptable-heartbeat-pause 3s/);
});

test('says that a file sets nothing, also if its defaults are others than those without a file', async () => {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'a.yml': 'registry:\n  zookeeper:\n    address: zk:2181\n' });
  const basisOf = async (name: string) => {
    const { system, settingsFile } = await resolveCurrentConfiguration({
      system: name,
      settings: `${folder}/a.yml`,
    });
    return describeSettingsSource(
      { today: system!.today, ...(settingsFile && { settingsFile }) },
      system!.system,
    );
  };
  expect(await basisOf('zookeeper')).toMatch(
    /No value was read from \S+a\.yml, so this assumes the defaults: syncLimit 5, tickTime 3000\. A Helm chart.* different defaults\.$/,
  );
  expect(await basisOf('zookeeper:tickTime=1s')).toMatch(
    /^Using tickTime 1000, and defaults for all other settings \(none was read from \S+a\.yml\)\.$/,
  );
});
