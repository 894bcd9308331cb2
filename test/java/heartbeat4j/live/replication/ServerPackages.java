package heartbeat4j.live.replication;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import java.nio.file.Path;
import java.util.List;

/** Lets each data node install Debian's PostgreSQL package without changing this machine. */
public final class ServerPackages {
  private static final String PACKAGE = "postgresql-" + DatabaseLab.VERSION;
  private static final String DOWNLOADS =
      Path.of("target", PACKAGE + "-packages").toAbsolutePath().toString();

  /** Everything that dpkg and the package's scripts write, apart from /etc and /var/log. */
  private static final String PRIVATE_DIRECTORIES =
      "/usr/lib/postgresql /usr/sbin /usr/share /var/cache /var/lib/dpkg";

  /** Gets the two newest versions. The rename is atomic, because two tests may run at once. */
  private static final String DOWNLOAD =
      """
      [ ! -d "$0" ] || exit 0
      versions=$(apt-cache madison "$1" | awk '/Packages$/ && !seen[$3]++ { print $1 "=" $3 }')
      [ -n "$versions" ] || { echo "apt offers no $1; run apt-get update"; exit 1; }
      partial=$(mktemp -d "$0.XXXXXX")
      trap 'rm -rf "$partial"' EXIT
      cd "$partial"
      for version in $(echo "$versions" | head -n 2); do apt-get -q download "$version"; done
      mv -T "$partial" "$0" || [ -d "$0" ]
      """;

  /** As for /etc, a volatile overlay needs a new work directory at each boot. */
  private static final String MOUNT =
      """
      for directory in $1; do
        mkdir -p "$0$directory"
        cd "$0$directory"
        rm -rf work
        install -d upper work
        mount -t overlay -o "lowerdir=$directory,upperdir=upper,workdir=work,index=off,volatile" \\
          overlay "$directory"
      done
      # A container's policy would keep the package from stopping the server.
      rm -f /usr/sbin/policy-rc.d
      printf '[Service]\\nType=oneshot\\nExecStart=/bin/true\\nRemainAfterExit=on\\n' \\
        >/etc/systemd/system/postgresql.service
      """;

  private static final String INSTALL =
      """
      for directory in $2 /etc /var/log; do mountpoint -q "$directory"; done
      installed=$(dpkg-query -W -f '${Version}' "$1")
      for file in "$0"/*.deb; do
        version=$(dpkg-deb -f "$file" Version)
        [ "$version" = "$installed" ] || break
      done
      output=$(DEBIAN_FRONTEND=noninteractive dpkg -i "$file" 2>&1) || { echo "$output"; exit 1; }
      echo "from $installed to $version"
      """;

  private ServerPackages() {}

  /** Downloads the packages unless an earlier run has, and mounts the private directories. */
  public static void prepare(DatabaseLab cluster) {
    Shell.run(List.of("sh", "-ec", DOWNLOAD, DOWNLOADS, PACKAGE)).mustSucceed();
    cluster.runAtEachBoot(host -> {
      String disk = cluster.lab.directory().resolve(host.name()).resolve("system").toString();
      host.run("sh", "-ec", MOUNT, disk, PRIVATE_DIRECTORIES).mustSucceed();
    });
  }

  /**
   * Installs the version that the host does not have, so upgrades and downgrades alternate. If
   * Debian offers only the installed version, this reinstalls it. Returns both versions as text.
   */
  public static String installOtherVersion(LabHost host) {
    return host.run("sh", "-ec", INSTALL, DOWNLOADS, PACKAGE, PRIVATE_DIRECTORIES)
        .mustSucceed()
        .line();
  }
}
