package example;

import jakarta.enterprise.context.ApplicationScoped;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.eclipse.microprofile.reactive.messaging.Outgoing;

/** Produces a bill for every order. */
@ApplicationScoped
public class Shop {
    @Incoming("orders")
    @Outgoing("bills")
    public String bill(String order) {
        return "bill for " + order;
    }
}
