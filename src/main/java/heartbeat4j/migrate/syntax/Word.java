package heartbeat4j.migrate.syntax;

/** One word of a configuration; it knows whether the import has made use of it. */
public final class Word {
    private final String text;
    private final boolean quoted;
    private final SourcePosition place;
    private boolean used;
    private boolean named;

    /**
     * A word that nobody has used.
     *
     * @param text without its quotation marks
     * @param quoted some of it stood in quotation marks
     */
    Word(String text, boolean quoted, SourcePosition place) {
        this.text = text;
        this.quoted = quoted;
        this.place = place;
    }

    public String text() {
        return text;
    }

    public boolean quoted() {
        return quoted;
    }

    public SourcePosition place() {
        return place;
    }

    /** It is taken over, or says how the rest is to be read. */
    Word use() {
        used = true;
        return this;
    }

    /** A remark speaks about it, or about the block that it stands in. */
    void name() {
        named = true;
    }

    boolean used() {
        return used;
    }

    boolean named() {
        return named;
    }

    @Override
    public String toString() {
        return place + " " + text;
    }
}
