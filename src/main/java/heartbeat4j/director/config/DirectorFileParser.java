package heartbeat4j.director.config;

import heartbeat4j.diagnostics.Problems;
import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.DirectorFile.Read;

/** Parses and validates an ldirectord.cf. */
public final class DirectorFileParser {
    private static final int ERRORS_MAX = 800;
    private static final int REMARKS_MAX = 400;

    private DirectorFileParser() {}

    /** Parses a file and reports all its problems in one run. */
    public static Read read(String text, HostResolver host) {
        return read(text, host, new ServiceCache());
    }

    /**
     * Parses a file that is reloaded, reusing its unchanged services.
     *
     * @param before the file's cache; warnings and notes about cached services are not repeated
     */
    public static Read read(String text, HostResolver host, ServiceCache before) {
        Problems problems = newProblems();
        CachingHostResolver resolver = new CachingHostResolver(host);
        ServiceCache.Cut cut = before.cut(text);
        SectionParser sections = SectionParser.of(cut.left, problems, resolver);
        ServiceAssembler assembly = new ServiceAssembler(sections, cut.known, problems, resolver);
        DirectorFile file = assembly.file();
        if (problems.failed()) {
            return new Read.Refused(problems.sorted());
        }
        before.remember(cut, assembly.cacheable());
        return new Read.Accepted(file, problems.sorted());
    }

    /**
     * Problems carry the default file name, because the parser gets only text. Those beyond the
     * limits are only counted.
     */
    static Problems newProblems() {
        return new Problems("ldirectord.cf", ERRORS_MAX, REMARKS_MAX);
    }
}
