package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;

import heartbeat4j.live.lab.LabHost;
import java.nio.file.Path;

/**
 * Makes lab hosts resemble RHEL with PGDG's packages: conda-forge's programs in those paths, an
 * imitation of their unit, and none of Debian's tools.
 */
record PgdgHost(int version) {
  /** Each overlay is private to the host, and keeps the mounts below its directory. */
  private static final String BOOT =
      """
      cover() {
        new=/run/cover$1; mkdir -p $new/upper $new/work $new/view
        mount -t overlay -o lowerdir=$2$1,upperdir=$new/upper,workdir=$new/work overlay $new/view
        for it in $3; do mount --bind $1/$it $new/view/$it; done
      }
      cover /usr "$0/usr:" 'lib/systemd/system lib/systemd/system-generators local/sbin'
      cd /run/cover/usr/view
      rm -rf bin/apt bin/apt-get bin/dpkg bin/dpkg-query bin/pg_* bin/psql share/perl5/PgCommon.pm
      cd /; mount --rbind /run/cover/usr/view /usr
      mount -t tmpfs tmpfs /usr/lib/postgresql
      cover /var/lib '' 'heartbeat postgresql'
      mkdir -p /run/cover/var/lib/view/pgsql
      mount --rbind /run/cover/var/lib/view /var/lib
      mount --bind /var/lib/postgresql /var/lib/pgsql

      rm /etc/systemd/system/postgresql@.service
      printf %s "$2" >/usr/lib/systemd/system/$1.service
      if [ -d /var/lib/pgsql/units ]; then
        cp -a /var/lib/pgsql/units/. /etc/systemd/system
      else
        rm -rf /etc/postgresql /var/log/postgresql
      fi
      systemctl daemon-reload
      for it in /etc/systemd/system/multi-user.target.wants/*postgresql*; do
        [ ! -L "$it" ] || systemctl start "${it##*/}"
      done
      """;

  /** conda-forge's server cannot notify systemd. */
  private static final String UNIT =
      """
      [Service]
      User=postgres
      Environment=PGDATA=%2$s/
      Environment=PG_OOM_ADJUST_FILE=/proc/self/oom_score_adj
      ExecStart=%1$s/postgres -D ${PGDATA}
      ExecStartPost=timeout 60 sh -c 'until %1$s/pg_isready -qh /run/postgresql; do sleep .2; done'
      ExecReload=/bin/kill -HUP $MAINPID
      KillMode=mixed
      KillSignal=SIGINT
      Restart=on-failure

      [Install]
      WantedBy=multi-user.target
      """;

  /** The socket's directory is compiled into PGDG's programs. */
  private static final String INITDB =
      """
      runuser -u postgres -- %1$s/initdb --no-sync -A peer --auth-host=scram-sha-256 -D %2$s
      cat >>%2$s/postgresql.conf <<END
      unix_socket_directories = '/run/postgresql'
      log_destination = 'stderr'
      logging_collector = on
      log_filename = 'postgresql-%%a.log'
      END
      """;

  Path packageRoot() {
    return Path.of("target/postgresql/pgdg-" + version).toAbsolutePath();
  }

  String programs() {
    return "/usr/pgsql-" + version + "/bin";
  }

  String data() {
    return "/var/lib/pgsql/" + version + "/data";
  }

  String unit() {
    return "postgresql-" + version;
  }

  void boot(LabHost host) {
    String text = UNIT.formatted(programs(), data());
    host.run("sh", "-ec", BOOT, packageRoot().toString(), unit(), text).mustSucceed();
  }

  /** The package leaves an empty data directory. */
  void install(LabHost host) {
    sh(host, "install -d -o postgres -g postgres -m 700 /var/lib/pgsql/" + version + " " + data());
  }

  void initdb(LabHost host) {
    sh(host, INITDB.formatted(programs(), data()));
  }

  /** A lab host forgets its units at a boot, so they are saved first. */
  void powerCut(LabHost host) {
    sh(host, "rm -rf /var/lib/pgsql/units; cp -a /etc/systemd/system /var/lib/pgsql/units");
    host.powerCut();
  }

  String sql(LabHost host, String statement) {
    String psql = "cd /; runuser -u postgres -- $0/psql -h /run/postgresql -XqAtc \"$1\"";
    return host.run("sh", "-c", psql, programs(), statement).mustSucceed().line();
  }
}
