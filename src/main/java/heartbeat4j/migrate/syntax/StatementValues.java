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
    public Optional<Word> first(Statement statement, String expected) {
        Optional<Word> word = statement.value(0);
        if (word.isEmpty()) {
            problems.at(statement.place())
                    .error(
                            "expected %s after %s, found nothing",
                            expected, ConfigText.quoted(statement.keyword()));
        }
        return word;
    }

    public Optional<Integer> number(Statement statement, int least, int most) {
        return first(statement, "a number").flatMap(word -> number(word, least, most));
    }

    public Optional<Integer> number(Word word, int least, int most) {
        if (word.text().matches("[+-]?\\d{1,9}")) {
            int number = Integer.parseInt(word.text());
            if (least <= number && number <= most) {
                return Optional.of(number);
            }
        }
        problems.at(word.place())
                .error(
                        "expected a number from %d to %d, found %s",
                        least, most, ConfigText.quoted(word.text()));
        return Optional.empty();
    }

    /** Seconds, possibly with a fraction, as milliseconds. */
    public Optional<Long> seconds(Statement statement, double most) {
        return seconds(statement, 0, most);
    }

    public Optional<Long> seconds(Statement statement, double least, double most) {
        return first(statement, "a time in seconds").flatMap(word -> seconds(word, least, most));
    }

    private Optional<Long> seconds(Word word, double least, double most) {
        if (word.text().matches("\\d{1,9}(\\.\\d*)?|\\.\\d+")) {
            double seconds = Double.parseDouble(word.text());
            if (least <= seconds && seconds <= most) {
                return Optional.of(Math.round(seconds * 1000));
            }
        }
        problems.at(word.place())
                .error(
                        "expected seconds from %s to %d, found %s",
                        least == 0 ? "0" : "" + least, (long) most, ConfigText.quoted(word.text()));
        return Optional.empty();
    }

    /** An address without a prefix. */
    public Optional<IpAddress> address(Word word) {
        Optional<IpAddress> address = IpAddress.parse(word.text());
        if (address.isEmpty()) {
            problems.at(word.place())
                    .error("expected an IP address, found %s", ConfigText.quoted(word.text()));
        }
        return address;
    }

    /** Parses an address and ignores any prefix length. */
    public Optional<IpAddress> withoutPrefix(Word word) {
        String text = ConfigText.untilFirst("/", word.text());
        return address(new Word(text, word.quoted(), word.place()));
    }

    /** Returns a user name. A different group after it is reported as not imported. */
    public Optional<String> user(Statement line, int index, Remarks remarks) {
        Optional<String> user = line.value(index).map(Word::text);
        line.value(index + 1)
                .filter(group -> !user.equals(Optional.of(group.text())))
                .ifPresent(
                        group ->
                                remarks.leftOut(
                                        group.place(),
                                        "group %s: commands run with the groups of their user",
                                        group.text()));
        return user;
    }

    /** Parses a boolean; a keyword without a value means true. */
    public boolean flag(Statement statement) {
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
