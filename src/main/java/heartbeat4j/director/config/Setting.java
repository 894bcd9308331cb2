package heartbeat4j.director.config;

/**
 * A directive's value and its line number.
 *
 * @param text in its usual form: without quotation marks and without what ldirectord does not read
 */
record Setting(int line, String text) {
    int number() {
        return Integer.parseInt(text);
    }

    boolean yes() {
        return text.equals("yes");
    }
}
