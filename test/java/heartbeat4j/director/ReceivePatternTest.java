package heartbeat4j.director;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The {@code receive} directive matches what it matches in Perl. */
class ReceivePatternTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    {"status":"UP"};       {"status":"UP"};  {"status":"DOWN"}
                    ^a{2,3}{$;             aa{;              aaaa{
                    ^\\{\\p{Lu}\\x{41};    {BA;              {bA
                    \\Q{[[:word:]]\\E;     {[[:word:]];      {a
                    ^[[:digit:]]+$;        42;               digit
                    ^[[:^alpha:]x]+$;      4x;               4y
                    [[:upper:][:xdigit:]]; f;                g
                    ^[[:word:]-]+$;        a_-1;             a.1
                    [:digit:];             d;                1
                    """)
    void matchesAsInPerl(String receive, String matching, String other) {
        assertTrue(ReceivePattern.find(receive, matching));
        assertFalse(ReceivePattern.find(receive, other));
    }
}
