package heartbeat4j.balancer.config;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.DirectorFile.Read;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.secrets.ConfigFormat;
import heartbeat4j.config.secrets.MessageMasker;
import heartbeat4j.config.secrets.PublicWords;
import heartbeat4j.config.syntax.PlainText;
import java.util.ArrayList;
import java.util.List;

/** Parses and validates an ldirectord.cf. */
public final class DirectorFileParser {
  private static final String FILE = "ldirectord.cf";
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
    Problems problems = newProblems(newMasker(text));
    PlainText.findRefusal(text).ifPresent(it -> problems.at(1).error("%s", it));
    if (problems.hasErrors()) {
      return new Read.Refused(problems.toSortedList());
    }
    CachingHostResolver resolver = new CachingHostResolver(host);
    ServiceCache.SplitFile split = cache.splitOffCachedServices(text);
    SectionParser sections = SectionParser.parse(split.textToParse, problems, resolver);
    cache.serverNames().ifPresent(ServerNames::beginFile);
    ServiceAssembler assembler =
        new ServiceAssembler(
            sections, split.cachedServices, problems, resolver, cache.serverNames());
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
  static Problems newProblems(Problems.Mask mask) {
    return new Problems(FILE, ERRORS_MAX, REMARKS_MAX, mask);
  }

  /** Masks the messages about a file with this text, which must name it ldirectord.cf. */
  public static MessageMasker newMasker(String text) {
    List<String> directives = new ArrayList<>(DirectorDirective.ALL.keySet());
    directives.addAll(List.of("virtual", "virtual6", "real", "real6"));
    return new MessageMasker(() -> new PublicWords(List.of(), List.of(), directives))
        .addFile(FILE, ConfigFormat.LOAD_BALANCER, text);
  }
}
