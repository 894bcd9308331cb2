package heartbeat4j.director.config;

import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.DirectorFile.Read;

/** Parses and validates an ldirectord.cf. */
public final class DirectorFileParser {
    private DirectorFileParser() {}

    /** Reads a file and reports everything that is wrong in it at once. */
    public static Read read(String text, HostResolver host) {
        return read(text, host, new ServiceCache());
    }

    /**
     * The same for one that is read again and again.
     *
     * @param before of that file; warnings and notes on these services are not repeated
     */
    public static Read read(String text, HostResolver host, ServiceCache before) {
        Findings findings = new Findings();
        CachingHostResolver asked = new CachingHostResolver(host);
        ServiceCache.Cut cut = before.cut(text);
        SectionParser sections = SectionParser.of(cut.left, findings, asked);
        ServiceAssembler assembly = new ServiceAssembler(sections, cut.known, findings, asked);
        DirectorFile file = assembly.file();
        if (findings.failed()) {
            return new Read.Refused(findings.sorted());
        }
        before.remember(cut, assembly.steady());
        return new Read.Accepted(file, findings.sorted());
    }
}
