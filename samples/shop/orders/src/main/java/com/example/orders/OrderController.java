package com.example.orders;

import dev.baton.spring.queue.QueueTemplate;
import java.net.ConnectException;
import java.util.List;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientResponseException;
import org.springframework.web.server.ResponseStatusException;

@RestController
class OrderController {
    private final JdbcClient database;
    private final TransactionTemplate transactions;
    private final RestClient inventory;
    private final QueueTemplate queues;
    private final Payments payments;

    OrderController(
            JdbcClient database,
            TransactionTemplate transactions,
            RestClient.Builder services,
            QueueTemplate queues,
            Payments payments) {
        this.queues = queues;
        this.payments = payments;
        this.database = database;
        this.transactions = transactions;
        this.inventory = services.baseUrl("http://inventory").build();
    }

    /** Takes the items from the stock, stores the order, and queues it for shipping if it is paid. Returns its id. */
    @PostMapping("/orders")
    @ResponseStatus(HttpStatus.CREATED)
    String create(
            @RequestParam String item,
            @RequestParam(defaultValue = "1") int quantity,
            @RequestParam(defaultValue = "false") boolean payLater) {
        if (item.isBlank()) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "item must not be blank");
        }
        if (quantity < 1) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "quantity must be at least 1");
        }
        try {
            take(item, quantity);
        } catch (ResourceAccessException e) {
            if (!(e.getCause() instanceof ConnectException)) {
                throw e;
            }
            // Retrying is safe: a killed instance never received the request, and the load balancer now skips it.
            take(item, quantity);
        }
        String id = UUID.randomUUID().toString();
        // With the outbox, the order and its queue item commit together, even while the ensemble is down.
        transactions.executeWithoutResult(transaction -> {
            database.sql("insert into orders(id, item, quantity) values (?, ?, ?)")
                    .params(id, item, quantity)
                    .update();
            if (payLater) {
                payments.awaitPayment(id);
            } else {
                queues.putAfterCommit("orders", new Warehouse.Order(id, item, quantity));
            }
        });
        return id;
    }

    @PostMapping("/orders/{id}/pay")
    void pay(@PathVariable String id) {
        if (!payments.pay(id)) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, "the order is unknown, already paid or closed");
        }
    }

    private void take(String item, int quantity) {
        inventory
                .post()
                .uri("/stock/{item}/take?quantity={quantity}", item, quantity)
                .retrieve()
                .toBodilessEntity();
    }

    @CrossOrigin // called by the web page, which another instance may have served
    @GetMapping("/shipments")
    List<Shipping.Shipment> latestShipments() {
        return database.sql("select number, orders, instance, token from shipments order by number desc limit 5")
                .query(Shipping.Shipment.class)
                .list();
    }

    /** Forwards the inventory's error response, for example that there is not enough tea. */
    @ExceptionHandler
    ResponseEntity<String> refused(RestClientResponseException answer) {
        return ResponseEntity.status(answer.getStatusCode()).body(answer.getResponseBodyAsString());
    }

    @ExceptionHandler
    @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
    String unreachable(ResourceAccessException reason) {
        return reason.getMessage();
    }
}
