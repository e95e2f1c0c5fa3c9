import { quoteForShell, runOnNode, readSecret } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { secretNames } from '../client/connect.js';
import { asCassandra } from '../node/scripts.js';

/** A program that writes the row of `admin` into an SSTable. An SSTable does not name its table, so any with these columns will do. */
const writerSource = `import org.apache.cassandra.io.sstable.CQLSSTableWriter;
import org.mindrot.jbcrypt.BCrypt;

public class WriteAdmin {
  public static void main(String[] folder) {
    try (CQLSSTableWriter writer = CQLSSTableWriter.builder()
        .inDirectory(folder[0])
        .forTable("CREATE TABLE staged.roles (role text PRIMARY KEY, can_login boolean, is_superuser boolean, salted_hash text)")
        .using("INSERT INTO staged.roles (role, can_login, is_superuser, salted_hash) VALUES ('admin', true, true, ?)")
        .build()) {
      writer.addRow(BCrypt.hashpw(System.getenv("password"), BCrypt.gensalt()));
    } catch (Throwable error) {
      error.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }
}`;

/** Runs as `cassandra`, with the password on standard input. Debian's Java runtime has the compiler module, so it can run a source file. */
const script = `password=$(cat)
export password
work=$(mktemp -d /var/cache/cassandra/admin.XXXXXX)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p system_auth/roles
cat >WriteAdmin.java <<'SOURCE'
${writerSource}
SOURCE
opens=$(printf ' --add-opens=java.base/%s=ALL-UNNAMED' java.io java.lang java.nio jdk.internal.misc jdk.internal.ref sun.nio.ch)
java $opens -Xmx256m -XX:TieredStopAtLevel=1 -Djava.io.tmpdir="$work" -Djna.tmpdir="$work" \\
  -Dlogback.configurationFile=/etc/cassandra/logback.xml -Dmoult.log.level=ERROR \\
  -cp '/opt/cassandra/lib/*' WriteAdmin.java "$work/system_auth/roles"
nodetool import --copy-data --no-tokens system_auth roles "$work/system_auth/roles"`;

/** The deadline (ms) of the script, which starts two JVMs. */
const scriptMs = 180_000;

/**
 * Gives `admin` its stored password without any login. Cassandra has no local superuser, so each node imports a newer row into
 * `system_auth.roles`. A node that is no replica of the row never reads it. Authentication stays on, and no member restarts.
 */
export async function importAdmin(reach: ClusterConnection, nodes: readonly string[]): Promise<void> {
  const password = quoteForShell(await readSecret(reach, secretNames.password('admin')));
  const command = `printf %s ${password} | ${asCassandra} sh -euc ${quoteForShell(script)}`;
  for (const node of nodes) await runOnNode(reach, node, command, scriptMs);
}
