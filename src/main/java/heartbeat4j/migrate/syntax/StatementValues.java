package heartbeat4j.migrate.syntax;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problems;

import java.util.Optional;

/** Parses the values of statements, and reports invalid ones. */
public final class StatementValues {
    private final Problems problems;

    public StatementValues(Problems problems) {
        this.problems = problems;
    }

    /** Returns the first value, or reports that it is missing. */
    public Optional<Word> requireFirst(Statement statement, String expected) {
        Optional<Word> word = statement.value(0);
        if (word.isEmpty()) {
            problems.at(statement.place())
                    .error(
                            "expected %s after %s, found nothing",
                            expected, ConfigText.quoted(statement.keyword()));
        }
        return word;
    }

    public Optional<Integer> parseNumber(Statement statement, int min, int max) {
        return requireFirst(statement, "a number").flatMap(word -> parseNumber(word, min, max));
    }

    public Optional<Integer> parseNumber(Word word, int min, int max) {
        if (word.text().matches("[+-]?\\d{1,9}")) {
            int number = Integer.parseInt(word.text());
            if (min <= number && number <= max) {
                return Optional.of(number);
            }
        }
        problems.at(word.place())
                .error(
                        "expected a number from %d to %d, found %s",
                        min, max, ConfigText.quoted(word.text()));
        return Optional.empty();
    }

    /** Seconds, possibly with a fraction, as milliseconds. */
    public Optional<Long> parseSecondsAsMillis(Statement statement, double max) {
        return parseSecondsAsMillis(statement, 0, max);
    }

    public Optional<Long> parseSecondsAsMillis(Statement statement, double min, double max) {
        return requireFirst(statement, "a time in seconds")
                .flatMap(word -> parseSecondsAsMillis(word, min, max));
    }

    private Optional<Long> parseSecondsAsMillis(Word word, double min, double max) {
        if (word.text().matches("\\d{1,9}(\\.\\d*)?|\\.\\d+")) {
            double seconds = Double.parseDouble(word.text());
            if (min <= seconds && seconds <= max) {
                return Optional.of(Math.round(seconds * 1000));
            }
        }
        problems.at(word.place())
                .error(
                        "expected seconds from %s to %d, found %s",
                        min == 0 ? "0" : "" + min, (long) max, ConfigText.quoted(word.text()));
        return Optional.empty();
    }

    /** An address without a prefix. */
    public Optional<IpAddress> parseAddress(Word word) {
        Optional<IpAddress> address = IpAddress.parse(word.text());
        if (address.isEmpty()) {
            problems.at(word.place())
                    .error("expected an IP address, found %s", ConfigText.quoted(word.text()));
        }
        return address;
    }

    /** Parses an address and ignores any prefix length. */
    public Optional<IpAddress> parseAddressIgnoringPrefix(Word word) {
        String text = ConfigText.beforeAnyOf("/", word.text());
        return parseAddress(new Word(text, word.isQuoted(), word.place()));
    }

    /** Returns a user name. A different group after it is reported as not imported. */
    public Optional<String> parseUser(Statement line, int index, Remarks remarks) {
        Optional<String> user = line.value(index).map(Word::text);
        line.value(index + 1)
                .filter(group -> !user.equals(Optional.of(group.text())))
                .ifPresent(
                        group ->
                                remarks.reportOmitted(
                                        group.place(),
                                        "group %s: commands run with the groups of their user",
                                        group.text()));
        return user;
    }

    /** Parses a boolean; a keyword without a value means true. */
    public boolean parseFlag(Statement statement) {
        Optional<Word> word = statement.value(0);
        String text = word.map(Word::text).orElse("on");
        boolean yes = text.matches("on|true|yes");
        if (!yes && !text.matches("off|false|no")) {
            problems.at(word.orElseThrow().place())
                    .error(
                            "expected on, off, true, false, yes or no, found %s",
                            ConfigText.quoted(text));
        }
        return yes;
    }
}
