/** The table `flatline`, which holds one row for each write. */
import postgres from 'postgres';
import { FlatlineError } from '../../../../base/util/errors.ts';

const COLUMNS = '(n bigint PRIMARY KEY)';

const UNDEFINED_TABLE = '42P01';
/** The SQLSTATEs for a missing privilege, and for a `search_path` without a schema that the user may use. */
const NOT_ALLOWED = ['42501', '3F000'];
/** The SQLSTATEs that `CREATE TABLE IF NOT EXISTS` returns if another session creates the table meanwhile. */
const CREATED_CONCURRENTLY = ['23505', '42P07', '42710'];

/**
 * Inserts a number, and creates the table if it is missing.
 * @throws a `FlatlineError` with the statements for an administrator if the user lacks a privilege
 */
export async function insertWriteNumber(sql: postgres.ReservedSql, number: number): Promise<void> {
  const insertRow = () => sql`INSERT INTO flatline VALUES (${number})`;
  try {
    await insertRow().catch(async (error: unknown) => {
      if (!hasSqlState(error, [UNDEFINED_TABLE])) throw error;
      await createTable(sql);
      await insertRow();
    });
  } catch (error) {
    throw hasSqlState(error, NOT_ALLOWED) ? await missingPrivilegeError(sql, error) : error;
  }
}

export async function selectWriteNumbers(sql: postgres.ReservedSql): Promise<number[]> {
  return (await sql`SELECT n FROM flatline`).map(({ n }) => Number(n));
}

async function createTable(sql: postgres.ReservedSql): Promise<void> {
  try {
    await sql.unsafe(`CREATE TABLE IF NOT EXISTS flatline ${COLUMNS}`);
  } catch (error) {
    if (!hasSqlState(error, CREATED_CONCURRENTLY)) throw error;
  }
}

function hasSqlState(error: unknown, states: readonly string[]): error is postgres.PostgresError {
  return error instanceof postgres.PostgresError && states.includes(error.code);
}

/** The names of a session, quoted for SQL. */
interface SessionNames {
  readonly role: string;
  readonly database: string;
  /** The schema in which the session finds the table. */
  readonly tableSchema: string | null;
  /** The first schema of the `search_path` that the user may use. */
  readonly firstSchema: string | null;
}

async function missingPrivilegeError(sql: postgres.ReservedSql, cause: Error): Promise<FlatlineError> {
  const [names] = await sql<SessionNames[]>`
    SELECT quote_ident(current_user) AS role, quote_ident(current_database()) AS database,
      (SELECT relnamespace::regnamespace::text FROM pg_class WHERE oid = to_regclass('flatline'))
        AS "tableSchema",
      quote_ident(current_schema()) AS "firstSchema"`;
  const { role, database, tableSchema, firstSchema } = names!;
  const usableSchema = tableSchema ?? firstSchema;
  const table = `${usableSchema ?? 'public'}.flatline`;
  const statements: string[] = [];
  if (usableSchema === null) statements.push(`GRANT USAGE ON SCHEMA public TO ${role};`);
  if (tableSchema === null) statements.push(`CREATE TABLE IF NOT EXISTS ${table} ${COLUMNS};`);
  statements.push(`GRANT SELECT, INSERT ON ${table} TO ${role};`);
  const action = tableSchema === null ? 'create' : 'insert into';
  const searchPathAdvice = usableSchema === null ? 'keep public in the search_path, and ' : '';
  return new FlatlineError('invalid-run', `${role} may not ${action} the table flatline: ${cause.message}`, {
    where: 'flag --write',
    fix: `${searchPathAdvice}have an administrator run this in the database ${database}: ${statements.join(' ')}`,
    cause,
  });
}
