package heartbeat4j.director;

import heartbeat4j.director.DirectorFile.Read;

/** Parses and validates an ldirectord.cf. */
public final class DirectorFileParser {
    private DirectorFileParser() {}

    /** Reads a file and reports everything that is wrong in it at once. */
    public static Read read(String text, Surroundings host) {
        return read(text, host, new KnownServices());
    }

    /**
     * The same for one that is read again and again.
     *
     * @param before of that file; warnings and notes on these services are not repeated
     */
    public static Read read(String text, Surroundings host, KnownServices before) {
        Findings findings = new Findings();
        AskedHost asked = new AskedHost(host);
        KnownServices.Cut cut = before.cut(text);
        FileSections sections = FileSections.of(cut.left, findings, asked);
        Assembly assembly = new Assembly(sections, cut.known, findings, asked);
        DirectorFile file = assembly.file();
        if (findings.failed()) {
            return new Read.Refused(findings.sorted());
        }
        before.remember(cut, assembly.steady());
        return new Read.Accepted(file, findings.sorted());
    }
}
