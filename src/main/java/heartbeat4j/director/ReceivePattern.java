package heartbeat4j.director;

import java.util.concurrent.CancellationException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Matches the {@code receive} directive, which ldirectord reads as a Perl regular expression. */
final class ReceivePattern {
    /** Escapes and quantifiers, which stay as they are, and the brackets that need attention. */
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?s)\\\\Q.*?(?:\\\\E|\\z)|\\\\[pPxN]\\{[^}]*}|\\\\.|\\{\\d+(?:,\\d*)?}"
                            + "|\\[:(?<negated>\\^?)(?<posix>alnum|alpha|ascii|blank|cntrl|digit"
                            + "|graph|lower|print|punct|space|upper|word|xdigit):]|[\\[\\]{]");

    private ReceivePattern() {}

    /**
     * Whether the text contains a match. Backtracking can take years, so it ends with an exception
     * when the thread is interrupted.
     */
    static boolean find(String receive, String text) {
        try {
            return compile(receive).matcher(new Interruptible(text)).find();
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException(
                    "the response is too long for a repeated group in receive;"
                            + " write (?s).* in place of (.|\\n)*",
                    e);
        }
    }

    /**
     * Translates what Java reads differently: POSIX classes, and a brace that is no quantifier.
     *
     * @throws PatternSyntaxException if it is invalid
     */
    static Pattern compile(String receive) {
        StringBuilder java = new StringBuilder();
        Matcher token = TOKEN.matcher(receive);
        boolean inClass = false;
        while (token.find()) {
            String text = token.group();
            if (text.equals("[") || text.equals("]")) {
                inClass = text.equals("[");
            } else if (text.equals("{")) {
                text = "\\{";
            } else if (inClass && token.group("posix") != null) {
                text = posixClass(token.group("posix"), !token.group("negated").isEmpty());
            }
            token.appendReplacement(java, Matcher.quoteReplacement(text));
        }
        return Pattern.compile(token.appendTail(java).toString());
    }

    private static String posixClass(String name, boolean negated) {
        String prefix = negated ? "\\P" : "\\p";
        return switch (name) {
            case "word" -> negated ? "\\W" : "\\w";
            case "ascii" -> prefix + "{ASCII}";
            case "xdigit" -> prefix + "{XDigit}";
            default ->
                    prefix + "{" + Character.toUpperCase(name.charAt(0)) + name.substring(1) + "}";
        };
    }

    /** Text whose reader cannot ignore an interrupt. */
    private record Interruptible(String text) implements CharSequence {
        @Override
        public char charAt(int index) {
            if (Thread.currentThread().isInterrupted()) {
                throw new CancellationException("the health check has timed out");
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
