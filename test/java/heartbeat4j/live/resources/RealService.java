package heartbeat4j.live.resources;

import java.util.Locale;
import java.util.Optional;

/**
 * The table of real services: what {@link ServicesIT} runs, and what the manual lists. Commands are
 * shell text, in which ADDRESS stands for the service's virtual IP.
 */
@SuppressWarnings("ImmutableEnumChecker") // The records have only strings and constants.
enum RealService {
  NGINX(
      new Listing("nginx", "nginx", "url=http://ADDRESS/", Storage.NONE),
      new Installation(
          "nginx",
          "nginx",
          "/var/log/nginx/access.log",
          """
          echo 'server { listen ADDRESS:80; return 200 nginx; }' >/etc/nginx/sites-enabled/default
          sed -i 's/^worker_processes.*/worker_processes 1;/; s/768;/32;/' /etc/nginx/nginx.conf
          echo 'client_header_timeout 300;' >/etc/nginx/conf.d/patient.conf
          """),
      "curl -fsS http://ADDRESS/ | grep nginx"),

  // The URL has a name, as a name-based virtual host needs.
  APACHE(
      new Listing("Apache", "apache2", "url=http://www.example.test/", Storage.NONE),
      new Installation(
          "apache2 apache2-bin",
          "apache2",
          "/var/log/apache2/access.log",
          """
          echo 'Listen ADDRESS:80' >/etc/apache2/ports.conf
          sed -i 's/^MaxRequestWorkers.*/MaxRequestWorkers 25/' \
            /etc/apache2/mods-available/mpm_event.conf
          a2dismod reqtimeout
          echo apache >/var/www/html/index.html
          """),
      "curl -fsS http://ADDRESS/ | grep apache"),

  HAPROXY(
      new Listing("HAProxy", "haproxy", "url=http://ADDRESS/health", Storage.NONE),
      new Installation(
          "haproxy",
          "haproxy",
          "/var/log/haproxy.log",
          """
          cat >>/etc/haproxy/haproxy.cfg <<END
          listen web
            bind ADDRESS:80
            maxconn 16
            monitor-uri /health
            server backend 198.51.100.254:8080
          END
          """),
      "curl -fsS http://ADDRESS/ | grep backend"),

  POSTGRESQL(
      new Listing(
          "PostgreSQL",
          "postgresql@15-main.service",
          "command=\"pg_isready -q -t 0\" user=postgres",
          Storage.SHARED),
      new Installation(
          "postgresql-15",
          "postgresql@15-main",
          "/var/log/postgresql/postgresql-15-main.log",
          """
          cd /etc/postgresql/15/main
          echo manual >start.conf
          pg_conftool set data_directory /srv/data/postgresql
          pg_conftool set max_connections 10
          pg_conftool set listen_addresses '*'
          echo 'host all all 198.51.100.254/32 trust' >>pg_hba.conf
          [ -e /srv/data/postgresql ] || cp -a /var/lib/postgresql/15/main /srv/data/postgresql
          """),
      """
      psql -h ADDRESS -U postgres -qAt -v ON_ERROR_STOP=1 \
        -c 'create table if not exists t (n int)' \
        -c 'insert into t values (1)' -c 'select count(*) from t'
      """),

  MARIADB(
      new Listing(
          "MariaDB", "mariadb", "command=\"mariadb-admin --skip-ssl ping\"", Storage.SHARED),
      new Installation(
          "mariadb-server",
          "mariadb",
          "/var/log/syslog",
          """
          cd /etc/mysql
          cat >mariadb.conf.d/90-cluster.cnf <<END
          [mysqld]
          datadir = /srv/data/mysql
          bind-address = ADDRESS
          max_connections = 10
          init-file = /etc/mysql/init.sql
          END
          cat >init.sql <<END
          create database if not exists shop;
          create table if not exists shop.t (n int);
          grant all on *.* to client@'198.51.100.254' identified by 'secret';
          END
          [ -e /srv/data/mysql ] || cp -a /var/lib/mysql /srv/data/mysql
          """),
      """
      mariadb -h ADDRESS -u client -psecret -N shop \
        -e 'insert into t values (1); select count(*) from t'
      """),

  REDIS(
      new Listing("Redis", "redis-server", "command=\"redis-cli ping\"", Storage.SHARED),
      new Installation(
          "redis-server",
          "redis-server",
          "/var/log/redis/redis-server.log",
          """
          cat >>/etc/redis/redis.conf <<END
          bind 127.0.0.1 ADDRESS
          protected-mode no
          dir /srv/data/redis
          maxclients 16
          appendonly yes
          appendfsync always
          END
          printf '[Service]\\nReadWritePaths=/srv/data/redis\\n' |
            install -D -m 644 /dev/stdin /etc/systemd/system/redis-server.service.d/data.conf
          install -d -o redis -g redis /srv/data/redis
          """),
      "redis-cli -h ADDRESS -e incr n"),

  POSTFIX(
      new Listing(
          "Postfix",
          "postfix",
          "command=\"sh -c 'postqueue -p | grep -q .'\" user=nobody",
          Storage.NONE),
      new Installation(
          "postfix",
          "postfix@-",
          "/var/log/mail.log",
          """
          postconf myhostname=mail.example.test mydestination=example.test inet_protocols=ipv4
          postconf default_process_limit=10
          newaliases
          """),
      """
      echo 'Subject: test' |
        curl -sS --crlf -T - --mail-from client@example.test --mail-rcpt root@example.test \
          smtp://ADDRESS
      """),

  BIND(
      new Listing("BIND", "named", "command=\"dig @127.0.0.1 zone.test SOA\"", Storage.NONE),
      new Installation(
          "bind9",
          "named",
          "/var/log/syslog",
          """
          cd /etc/bind
          echo 'options { directory "/var/cache/bind"; recursion no; dnssec-validation no;
            tcp-clients 10; tcp-initial-timeout 1200; };' >named.conf.options
          echo 'zone "zone.test" { type primary; file "/etc/bind/db.local"; };' >named.conf.local
          """),
      "dig +short @ADDRESS zone.test A | grep -x 127.0.0.1"),

  SAMBA(
      new Listing("Samba", "smbd", "command=\"smbcontrol smbd ping\"", Storage.SHARED),
      new Installation(
          "samba",
          "smbd",
          "/var/log/samba/log.smbd",
          """
          cat >>/etc/samba/smb.conf <<END
          [global]
          max smbd processes = 10
          [data]
          path = /srv/data/samba
          guest ok = yes
          read only = no
          sync always = yes
          END
          install -d -o nobody /srv/data/samba
          """),
      """
      smbclient -N -c "put /etc/debian_version file-$(date +%s%N); ls" //ADDRESS/data |
        grep -c '^ *file-'
      """),

  // The lab's kernel need not have what Docker's bridge network and overlay driver require.
  DOCKER(
      new Listing("Docker container", "OCF::docker::web", "url=http://ADDRESS/", Storage.NONE),
      new Installation(
          "docker.io",
          "docker",
          "/var/log/syslog",
          """
          cat >/etc/docker/daemon.json <<END
          { "storage-driver": "vfs", "bridge": "none", "iptables": false, "ip-forward": false,
            "ip-masq": false, "log-driver": "journald" }
          END
          printf '[Service]\\nExecStartPre=\\nLimitNOFILE=1024\\nLimitNPROC=\\nLimitCORE=0\\n' |
            install -D -m 644 /dev/stdin /etc/systemd/system/containerd.service.d/lab.conf
          install -D -m 644 /dev/stdin /etc/ha.d/conf/OCF/docker/web <<END
          image=web
          run_opts="--network=host --cap-drop=ALL --cap-add=NET_BIND_SERVICE --stop-signal=KILL"
          run_cmd="/busybox httpd -f -p ADDRESS:80"
          END
          systemctl daemon-reload
          systemctl enable --now docker
          install -D /bin/busybox /root/image/busybox
          echo container >/root/image/index.html
          tar -C /root/image -c . | docker import - web
          """),
      "curl -fsS http://ADDRESS/ | grep container");

  static final String FILE_SYSTEM = "Filesystem::/dev/sdb1::/srv/data::ext4";

  /** The default of 3 s is too short for a host that runs all these services on a busy machine. */
  static final String TIMEOUT = "timeout=15s";

  /** With SHARED, the client stores one record and prints the number of records last. */
  enum Storage {
    NONE,
    SHARED
  }

  /**
   * What the manual shows.
   *
   * @param check the application check of the monitor line
   */
  record Listing(String title, String resource, String check, Storage storage) {}

  /**
   * The service on a host.
   *
   * @param packages the Debian packages to reinstall; test/lab/services.sh keeps their files
   * @param unit the systemd unit to reload
   * @param log a file that the packages' logrotate rules must rotate
   * @param setup runs on each host in turn, with the shared file system mounted
   */
  record Installation(String packages, String unit, String log, String setup) {}

  private final Listing listing;
  private final Installation installation;
  private final String client;

  RealService(Listing listing, Installation installation, String client) {
    this.listing = listing;
    this.installation = installation;
    this.client = client;
  }

  String title() {
    return listing.title();
  }

  String address() {
    return "198.51.100." + (101 + ordinal());
  }

  String resource() {
    return listing.resource();
  }

  boolean storesData() {
    return listing.storage() == Storage.SHARED;
  }

  String haresourcesLine() {
    return "alice %s/24 %s%s"
        .formatted(address(), storesData() ? FILE_SYSTEM + " " : "", resource());
  }

  String monitorLine() {
    return expand("monitor %s %s %s".formatted(resource(), listing.check(), TIMEOUT));
  }

  String packages() {
    return installation.packages();
  }

  /** These packages stop their service, and start it again only if it is enabled. */
  boolean isLeftStoppedByItsPackage() {
    return this == POSTGRESQL || this == MARIADB || this == POSTFIX;
  }

  /** HAProxy then outlasts TimeoutStopSec=, and the ExecStop= of the others fails. */
  boolean failsToStopWhenHung() {
    return this == HAPROXY || this == POSTGRESQL || this == POSTFIX || this == BIND;
  }

  String unit() {
    return installation.unit() + ".service";
  }

  /** A shell word for the unit that has the service's processes. */
  String processes() {
    return this == DOCKER ? "docker-$(docker inspect -f {{.Id}} web).scope" : unit();
  }

  String log() {
    return installation.log();
  }

  String setup() {
    return expand(installation.setup());
  }

  /** Succeeds if the client is served. */
  String client() {
    return expand(client);
  }

  /** One client that stays connected until its input ends; empty without a connection limit. */
  Optional<String> idleClient() {
    return Optional.of(
            switch (this) {
              case NGINX, APACHE, HAPROXY -> "(printf 'GET /'; cat) >/dev/tcp/ADDRESS/80";
              case POSTGRESQL -> "psql -h ADDRESS -U postgres";
              case MARIADB -> "mariadb -h ADDRESS -u client -psecret";
              case REDIS -> "cat >/dev/tcp/ADDRESS/6379";
              case POSTFIX -> "cat >/dev/tcp/ADDRESS/25";
              case BIND -> "cat >/dev/tcp/ADDRESS/53";
              case SAMBA -> "smbclient -N //ADDRESS/data";
              case DOCKER -> "";
            })
        .filter(it -> !it.isEmpty())
        .map(this::expand);
  }

  /** Like {@link #client}, but always with a connection. */
  String tcpClient() {
    return this == BIND ? client().replace("dig", "dig +tcp") : client();
  }

  private String expand(String text) {
    return text.replace("ADDRESS", address());
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
