package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import java.util.List;
import java.util.Optional;

/**
 * An application that needs more than a running server: TLS, a password, a database with a German
 * locale, and a trigger in PL/pgSQL that calls an extension in C.
 */
final class ShopApplication {
  /** The host has only these two locales, whichever the machine has. */
  private static final String LOCALES =
      """
      if [ ! -d "$0" ]; then
        install -d "$0"
        cp -a /usr/lib/locale/C.utf8 "$0"
        localedef --no-archive -i de_DE -f UTF-8 "$0/de_DE.utf8"
      fi
      mount --bind "$0" /usr/lib/locale
      """;

  private static final String SERVER =
      """
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop \\
        -keyout /etc/postgresql/shop.key -out /etc/postgresql/shop.crt
      chown postgres: /etc/postgresql/shop.*
      cat >>$config/postgresql.conf <<END
      listen_addresses = '*'
      max_connections = 30
      ssl = on
      ssl_cert_file = '/etc/postgresql/shop.crt'
      ssl_key_file = '/etc/postgresql/shop.key'
      archive_mode = on
      archive_command = 'while test -e /run/archive-down; do sleep 1; done'
      END
      sed -i '1i local all admin,pool scram-sha-256' $config/pg_hba.conf
      echo 'host all admin,shop %s/24 scram-sha-256' >>$config/pg_hba.conf
      systemctl restart $unit
      """
          .formatted(Lab.ROUTER.replaceFirst("\\d+$", "0"));

  /** The database "postgres" gets a collation with a version, as on most hosts. */
  private static final String SCHEMA =
      """
      runuser -u postgres -- psql -Xq -v ON_ERROR_STOP=1 -U postgres template1 <<END
      create role admin superuser login password '$PGPASSWORD';
      create role shop login password '$PGPASSWORD';
      create role billing login password '$PGPASSWORD' in role shop;
      create role pool login password '$PGPASSWORD';
      drop database postgres;
      create database postgres template template0 locale_provider icu icu_locale 'en-US';
      create database shop owner shop template template0 locale 'de_DE.UTF-8';
      \\connect shop
      create extension pgcrypto;
      set role shop;
      create table sales (id int);
      create table batch (id int);
      create table rows (n bigint, checksum bytea);
      create function sign() returns trigger language plpgsql as
        'begin new.checksum := digest(new.n::text, ''sha256''); return new; end';
      create trigger sign before insert on rows for each row execute function sign();
      END
      """;

  /** Several commits, because a server that acknowledges one now and then does not serve. */
  private static final String ORDERS =
      "timeout 5 psql -Xqw -v ON_ERROR_STOP=1 -c \"$1\" -c \"$1\" -c \"$1\" \"$0\"";

  private final DatabaseLab cluster;

  private ShopApplication(DatabaseLab cluster) {
    this.cluster = cluster;
  }

  /** Sets up the database and its replication on hosts that have only the packages. */
  static ShopApplication install(DatabaseLab cluster) {
    cluster.runAtEachBoot(host -> {
      String locales = cluster.lab.directory().resolve(host.name() + "/locales").toString();
      host.run("sh", "-ec", LOCALES, locales).mustSucceed();
    });
    for (LabHost host : cluster.dataNodes()) {
      AdministratorShell.run(host, "setup", SERVER).mustSucceed();
    }
    AdministratorShell.run(cluster.alice, "setup", SCHEMA).mustSucceed();
    cluster.createCluster();
    sh(cluster.alice, "ha replica init " + DatabaseLab.DATABASE + " --yes");
    return new ShopApplication(cluster);
  }

  /**
   * Writes through the virtual IP as each of these roles, and returns the first error. It uses new
   * sessions, because an old one has already passed the login and loaded its libraries.
   */
  Optional<String> findFailure(List<String> roles) {
    return roles.stream()
        .map(this::placeOrders)
        .filter(it -> it.exit() != 0)
        .map(it -> it.line().isEmpty() ? "no answer" : it.line())
        .findFirst();
  }

  private Shell.Output placeOrders(String role) {
    String login =
        "host=%s user=%s password=%s dbname=shop sslmode=require connect_timeout=2"
            .formatted(DatabaseLab.VIP, role, DatabaseLab.PASSWORD);
    return cluster.lab.client().run("sh", "-c", ORDERS, login, "insert into rows values (0)");
  }
}
