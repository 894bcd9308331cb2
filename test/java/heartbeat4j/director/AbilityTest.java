package heartbeat4j.director;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What only IPVS can do is named with the word that works, and so is what would be another way. */
class AbilityTest {
    private static final String SERVICE =
            """
            dataplane = nftables
            virtual = 198.51.100.100:80
                real = 192.0.2.7:80 masq
                fallback = 192.0.2.9:80 masq
                scheduler = wrr
                ops = no
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "7:80 masq | 7:80 ipip | false | write dataplane = ipvs",
                "9:80 masq | 9:80 ipip | false | write dataplane = ipvs",
                "wrr | lblc | false | write dataplane = ipvs",
                "wrr | lblcr | false | write dataplane = ipvs",
                "wrr | wrrr | false | there is none of that name; write wrr",
                "ops = no | ops = yes | true | go to one server"
            })
    void whatNeedsIpvsIsRefusedOrExplained(
            String word, String other, boolean possible, String remedy) {
        DirectorFile file = ServerVerdictsTest.file(SERVICE.replace(word, other));

        assertEquals(1, file.limits().size(), () -> "" + file.limits());
        assertTrue(file.limits().getFirst().text().contains(remedy), () -> "" + file.limits());
        assertEquals(possible, file.possible());
    }
}
