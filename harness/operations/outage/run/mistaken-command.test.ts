import { expect, test } from 'vitest';
import { rejectMistakenWriteCommand } from './mistaken-command.ts';

test.each([
  ['host=127.0.0.1 port=5432 dbname=shop user=app password=x', 'only assignments'],
  [` host=db password='a b&c' options="-c x=1"\r\n`, 'only assignments'],
  ['Host=db;Username=app;Password=x;', 'only assignments'],
  ['DATABASE_URL=postgres://app:x@db/shop', 'only assignments'],
  ['jdbc:postgresql://db:5432/shop?user=app&password=x', 'JDBC'],
  ['127.0.0.1:23200/orders/{n}', 'no scheme'],
  ['POST shop.example:8080/orders/{n}', 'no scheme'],
  ['localhost/orders/{n}', 'no scheme'],
  ['app:x@db1:5432,db2:5432/shop', 'no scheme'],
  ['[::1]:6379', 'no scheme'],
])('rejects %j', (write, message) => {
  expect(() => rejectMistakenWriteCommand(write)).toThrow(message);
});

test.each([
  'PGPASSWORD=x psql -c "insert into t values ({n})"',
  'host=db port=5432 ./write.sh',
  'n={n};./write.sh',
  'reply=$(./write.sh)',
  'reply="$(./write.sh {n})"',
  'reply=`./write.sh`',
  'curl -f 127.0.0.1:8080/orders/{n}',
  'scripts/write.sh',
  'redis://:x@127.0.0.1:6379',
  'POST http://127.0.0.1:8080/orders/{n}',
])('accepts %j', (write) => {
  expect(() => rejectMistakenWriteCommand(write)).not.toThrow();
});
