package heartbeat4j.balancer.config;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.DirectorFile.Read;
import heartbeat4j.config.diagnostics.Problems;

/** Parses and validates an ldirectord.cf. */
public final class DirectorFileParser {
  private static final int ERRORS_MAX = 800;
  private static final int REMARKS_MAX = 400;

  private DirectorFileParser() {}

  /** Parses a file and reports all its problems in one run. */
  public static Read parse(String text, HostResolver host) {
    return parse(text, host, new ServiceCache());
  }

  /**
   * Parses a file that is reloaded, reusing its unchanged services.
   *
   * @param cache the file's cache; warnings and notes about cached services are not repeated
   */
  public static Read parse(String text, HostResolver host, ServiceCache cache) {
    Problems problems = newProblems();
    CachingHostResolver resolver = new CachingHostResolver(host);
    ServiceCache.SplitFile split = cache.splitOffCachedServices(text);
    SectionParser sections = SectionParser.parse(split.textToParse, problems, resolver);
    ServiceAssembler assembler =
        new ServiceAssembler(sections, split.cachedServices, problems, resolver);
    DirectorFile file = assembler.assemble();
    if (problems.hasErrors()) {
      return new Read.Refused(problems.toSortedList());
    }
    cache.update(split, assembler.cacheableServices());
    return new Read.Accepted(file, problems.toSortedList());
  }

  /**
   * Problems carry the default file name, because the parser gets only text. Those beyond the
   * limits are only counted.
   */
  static Problems newProblems() {
    return new Problems("ldirectord.cf", ERRORS_MAX, REMARKS_MAX);
  }
}
