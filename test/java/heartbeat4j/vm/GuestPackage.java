package heartbeat4j.vm;

import static heartbeat4j.vm.VmLab.copyToBoth;
import static heartbeat4j.vm.VmLab.onBoth;
import static heartbeat4j.vm.VmLab.run;

import java.nio.file.Path;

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

    private GuestPackage() {}

    static Path builtPackage() {
        return Path.of(run("client", "ls -t target/heartbeat4j_*.deb | head -n 1"));
    }

    /**
     * Under emulation the installation gives up on the AOT caches. Those built here also show that
     * a cache from a different CPU does no harm.
     */
    static void speedUpTheJvm(Path built) {
        Path caches = VmLab.DIRECTORY.resolve("aot.tar");
        run("client", BUILD_CACHES.formatted(built, caches));
        copyToBoth(caches);
        onBoth(
                """
                tar -xf aot.tar -C /usr/lib/heartbeat4j/lib
                echo HEARTBEAT_LAZY_JIT=1 >/etc/default/heartbeat
                """);
    }
}
