package heartbeat4j.daemon;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/**
 * Loads at startup every class that the daemon may need later: an upgrade replaces the jars under a
 * running daemon, and a class first loaded at a takeover would be missing or come from another
 * version.
 */
final class ClassPreloader {
  /** Class name prefixes to preload; only a few classes of the other libraries are used. */
  static final List<String> WANTED =
      List.of(
          "heartbeat4j/",
          "com/google/gson/",
          "org/apache/commons/exec/",
          "org/apache/commons/compress/compressors/bzip2/",
          "org/apache/commons/compress/utils/BitInputStream",
          "org/bouncycastle/crypto/digests/GeneralDigest",
          "org/bouncycastle/crypto/digests/LongDigest",
          "org/bouncycastle/crypto/digests/MD5Digest",
          "org/bouncycastle/crypto/digests/SHA1Digest",
          "org/bouncycastle/crypto/digests/SHA256Digest",
          "org/bouncycastle/crypto/digests/SHA512Digest",
          "org/bouncycastle/crypto/macs/HMac",
          "org/bouncycastle/crypto/params/KeyParameter",
          "org/slf4j/");

  /** Packages of commands that always run in their own JVM, never inside the daemon. */
  static final List<String> UNWANTED =
      List.of(
          "heartbeat4j/tools/agent/",
          "heartbeat4j/tools/cluster/",
          "heartbeat4j/tools/demo/",
          "heartbeat4j/tools/plan/",
          "heartbeat4j/tools/replica/",
          "heartbeat4j/tools/report/",
          "heartbeat4j/protocol/plan/",
          "heartbeat4j/tools/migrate/");

  /** The classes that only the metrics listener needs. */
  private static final Pattern MONITORING =
      Pattern.compile(
          "heartbeat4j/daemon/(monitoring/|DaemonStatusSource)"
              + "|io/prometheus/metrics/(expositionformats/|model/snapshots/"
              + "|config/EscapingScheme)"
              + "|org/apache/hc/core5/(net/|util/|http/([A-Z]|config/|io/[A-Z]"
              + "|message/|impl/(Basic|English|io/(Abstract|Session"
              + "|Default(Http|Classic)))))");

  /** Runs only in the health check process, and would load a part of the HTTP library. */
  private static final String URL_PROBE = "heartbeat4j/balancer/probe/UrlProbe";

  private static final String SUFFIX = ".class";

  private final CountDownLatch loaded = new CountDownLatch(1);

  private ClassPreloader() {}

  /** Starts loading in the background, in parallel with the rest of the startup. */
  static ClassPreloader start() {
    ClassPreloader preloader = new ClassPreloader();
    Threads.start("class preloader", preloader::loadDaemonClasses);
    return preloader;
  }

  /** Blocks until all classes are loaded. */
  void await() throws InterruptedException {
    loaded.await();
  }

  private void loadDaemonClasses() {
    try {
      loadFromClassPath(ClassPreloader::shouldPreload);
    } finally {
      loaded.countDown();
    }
  }

  /** Loads the classes of the metrics listener on the calling thread. */
  static void loadMetricsClasses() {
    loadFromClassPath(entry -> isClass(entry) && MONITORING.matcher(entry).lookingAt());
  }

  private static void loadFromClassPath(Predicate<String> wanted) {
    for (String entry : System.getProperty("java.class.path").split(":")) {
      if (entry.endsWith(".jar")) {
        loadFromJar(Path.of(entry), wanted);
      }
    }
  }

  private static void loadFromJar(Path file, Predicate<String> wanted) {
    try (JarFile jar = new JarFile(file.toFile())) {
      jar.stream().map(entry -> entry.getName()).filter(wanted).forEach(ClassPreloader::loadClass);
    } catch (IOException e) {
      // The class path may name files that do not exist.
      return;
    }
  }

  static boolean shouldPreload(String entry) {
    return isClass(entry)
        && startsWithAny(entry, WANTED)
        && !startsWithAny(entry, UNWANTED)
        && !entry.startsWith(URL_PROBE)
        && !MONITORING.matcher(entry).lookingAt();
  }

  /** A loop, because a stream for each of thousands of entries is slow in the interpreter. */
  private static boolean startsWithAny(String entry, List<String> prefixes) {
    for (String prefix : prefixes) {
      if (entry.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isClass(String entry) {
    return entry.endsWith(SUFFIX) && !entry.endsWith("-info" + SUFFIX);
  }

  private static void loadClass(String entry) {
    String name = entry.substring(0, entry.length() - SUFFIX.length()).replace('/', '.');
    try {
      var _ = Class.forName(name, false, ClassPreloader.class.getClassLoader());
    } catch (ClassNotFoundException | LinkageError e) {
      // The class needs an optional dependency that is absent, so the daemon cannot use it.
      return;
    }
  }
}
