import { DatabaseUnavailable, translateDatabaseError } from '#lib/database/database.errors.js';
import { TimelyClient } from '#lib/database/session.js';

describe('a connection that is lost while nobody listens to it', () => {
  it('fails its next query, and does not end the process', async () => {
    const client = new TimelyClient(process.env['MILLRACE_TEST_DATABASE_URL']);
    await client.connect();
    const ended = new Promise((resolve) => {
      client.once('end', resolve);
    });
    client.connection.stream.destroy();
    await ended;
    const failure = await client.query('SELECT 1').catch(translateDatabaseError);
    expect(failure).toBeInstanceOf(DatabaseUnavailable);
  });
});
