package heartbeat4j.vm;

import static heartbeat4j.vm.VmLab.copyTo;
import static heartbeat4j.vm.VmLab.onEach;
import static heartbeat4j.vm.VmLab.run;

import java.nio.file.Path;
import java.util.List;

/** The Debian package under test, and what makes it usable under emulation. */
final class GuestPackage {
  private static final String BUILD_CACHES =
      """
      root=$(mktemp -d)
      trap 'rm -r "$root"' EXIT
      dpkg-deb -x '%s' "$root"
      env -u JAVA_HOME "$root/usr/lib/heartbeat4j/lib/make-archives"
      (cd "$root/usr/lib/heartbeat4j/lib" && tar -c ./*.aot*) >'%s'
      """;

  private static final String INSTALL_CACHES = "tar -xf ~root/aot.tar -C /usr/lib/heartbeat4j/lib";

  /** The package calls make-archives through nice(1). */
  private static final String SKIP_TRAINING =
      """
      [ -e /usr/bin/nice.real ] || mv /usr/bin/nice /usr/bin/nice.real
      cat >/usr/bin/nice <<'END'
      #!/bin/sh
      case $* in *make-archives*) ;; *) exec nice.real "$@" ;; esac
      [ ! -e ~root/aot.tar ] || %s
      exit 1
      END
      chmod 755 /usr/bin/nice
      sync
      """;

  private GuestPackage() {}

  static Path builtPackage() {
    return Path.of(run("client", "ls -t target/heartbeat4j_*.deb | head -n 1"));
  }

  /**
   * Skips the AOT training of later installations, because it takes many minutes under emulation.
   * They get the caches of {@link #speedUpTheJvm} instead, without which an emulated daemon needs
   * most of the time that its peer waits for a restart. The training is reported as failed, so that
   * an upgrade allows the longer time for that restart.
   */
  static void skipAotTraining(List<String> hosts) {
    onEach(hosts, SKIP_TRAINING.formatted(INSTALL_CACHES));
  }

  /** Installs AOT caches that were built here, which shows that they work on a different CPU. */
  static void speedUpTheJvm(List<String> hosts, Path built) {
    Path caches = VmLab.DIRECTORY.resolve("aot.tar");
    run("client", BUILD_CACHES.formatted(built, caches));
    copyTo(hosts, caches);
    onEach(hosts, INSTALL_CACHES);
    onEach(hosts, "echo HEARTBEAT_LAZY_JIT=1 >/etc/default/heartbeat");
  }
}
