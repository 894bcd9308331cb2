package heartbeat4j.live.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** Runs a parameterized test once for each listed pair. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(Pairs.Provider.class)
public @interface Pairs {
  Pair[] value() default {
    Pair.BOTH_HEARTBEAT3, Pair.HEARTBEAT3_PRIMARY, Pair.HEARTBEAT4J_PRIMARY, Pair.BOTH_HEARTBEAT4J
  };

  /** Supplies the pairs to JUnit. */
  final class Provider extends AnnotationBasedArgumentsProvider<Pairs> {
    @Override
    protected Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context, Pairs pairs) {
      return Stream.of(pairs.value()).map(Arguments::of);
    }
  }
}
