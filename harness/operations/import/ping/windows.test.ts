import { expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows, listLostHeartbeatRows } from '../../../dev/testing/logs.ts';
import { isWindowsPingLog } from './windows.ts';

const ENGLISH = [
  'Pinging 10.0.0.1 with 32 bytes of data:',
  'Reply from 10.0.0.1: bytes=32 time=11ms TTL=64',
  'Request timed out.',
  'Reply from 10.0.0.9: Destination host unreachable.',
  'Reply from 10.0.0.1: bytes=32 time<1ms TTL=64',
  'Ping statistics for 10.0.0.1:',
  '    Packets: Sent = 4, Received = 3, Lost = 1 (25% loss),',
  'Approximate round trip times in milli-seconds:',
  '    Minimum = 0ms, Maximum = 11ms, Average = 5ms',
  'Control-C',
];
const GERMAN = [
  'Ping wird ausgeführt für 10.0.0.1 mit 32 Bytes Daten:',
  'Antwort von 10.0.0.1: Bytes=32 Zeit=11ms TTL=64',
  'Zeitüberschreitung der Anforderung.',
  'Antwort von 10.0.0.9: Zielhost nicht erreichbar.',
  'Antwort von 10.0.0.1: Bytes=32 Zeit<1ms TTL=64',
  'Ping-Statistik für 10.0.0.1:',
  '    Pakete: Gesendet = 4, Empfangen = 3, Verloren = 1 (25% Verlust),',
];
const FRENCH = [
  "Envoi d'une requête 'Ping'  10.0.0.1 avec 32 octets de données :",
  'Réponse de 10.0.0.1 : octets=32 temps=11 ms TTL=64',
  "Délai d'attente de la demande dépassé.",
  'Réponse de 10.0.0.9 : Impossible de joindre l’hôte de destination.',
  'Réponse de 10.0.0.1 : octets=32 temps<1ms TTL=64',
  'Statistiques Ping pour 10.0.0.1:',
];
const SPANISH = [
  'Haciendo ping a 10.0.0.1 con 32 bytes de datos:',
  'Respuesta desde 10.0.0.1: bytes=32 tiempo=11ms TTL=64',
  'Tiempo de espera agotado para esta solicitud.',
  'Respuesta desde 10.0.0.9: Host de destino inaccesible.',
  'Respuesta desde 10.0.0.1: bytes=32 tiempo<1m TTL=64',
  'Estadísticas de ping para 10.0.0.1:',
];
const JAPANESE = [
  '10.0.0.1 に ping を送信しています 32 バイトのデータ:',
  '10.0.0.1 からの応答: バイト数 =32 時間 =11ms TTL=64',
  '要求がタイムアウトしました。',
  '10.0.0.9 からの応答: 宛先ホストに到達できません。',
  '10.0.0.1 からの応答: バイト数 =32 時間 <1ms TTL=64',
  '10.0.0.1 の ping 統計:',
];
const CHINESE = [
  '正在 Ping 10.0.0.1 具有 32 字节的数据:',
  '来自 10.0.0.1 的回复: 字节=32 时间=11ms TTL=64',
  '请求超时。',
  '来自 10.0.0.9 的回复: 无法访问目标主机。',
  '来自 10.0.0.1 的回复: 字节=32 时间<1ms TTL=64',
  '10.0.0.1 的 Ping 统计信息:',
];
const IPV6 = ENGLISH.slice(0, 6).map((line) =>
  line.replace(/10\.0\.0\.(\d)/, 'fe80::$1').replace(/bytes=32 (.*) TTL=64/, '$1'),
);

const file = (lines: readonly string[]): string => `\r\n${lines.join('\r\n')}\r\n`;

test.each([
  ['English', file(ENGLISH)],
  ['German, saved by PowerShell', Buffer.from(`\ufeff${file(GERMAN)}`, 'utf16le')],
  ['German, saved by cmd', Buffer.from(file(GERMAN).replaceAll('ü', '\u0081'), 'latin1')],
  ['French', file(FRENCH)],
  ['Spanish', file(SPANISH)],
  ['Japanese', file(JAPANESE)],
  ['Chinese', file(CHINESE)],
  ['English, from an IPv6 address', file(IPV6)],
  ['a log that still grows', file(ENGLISH.slice(0, 5))],
])('reads %s', async (_, text) => {
  const { trial, said } = await importLogText(text);
  expect(said).toEqual(['recognized as ping']);
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [0, 0, 11],
    [7, 7000, 7001],
  ]);
  // A request that times out takes five seconds.
  expect(listLostHeartbeatRows(trial.observations[0]!).map(([seq]) => seq)).toEqual([1, 2, 3, 4, 5, 6]);
});

test('says so if the log lacks lines, or has more than one ping', async () => {
  const { said } = await importLogText(file(ENGLISH.toSpliced(2, 1)));
  expect(said.at(-1)).toMatch(/^warning: .* 3 requests, .* 4$/);
  await expect(importLogText(file([...ENGLISH, ...ENGLISH]))).rejects.toMatchObject({
    code: 'invalid-file',
    where: 'x.log:12',
  });
});

test('a first line of megabytes, such as that of a JSON file, is rejected in linear time', () => {
  // A search from each digit to the end of the line would take hours.
  expect(isWindowsPingLog([JSON.stringify(Array.from({ length: 500_000 }, (_, i) => 1e9 + i))])).toBe(false);
});
