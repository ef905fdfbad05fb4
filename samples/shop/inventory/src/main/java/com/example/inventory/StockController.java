package com.example.inventory;

import dev.baton.recipes.LockLostException;
import dev.baton.spring.annotation.LockNotAcquiredException;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class StockController {
    private final Stock stock;

    StockController(Stock stock) {
        this.stock = stock;
    }

    @CrossOrigin // called by the web page of the orders service
    @GetMapping("/stock")
    List<Stock.Item> items() {
        return stock.items();
    }

    @PostMapping("/stock/{item}/take")
    void take(@PathVariable String item, @RequestParam(defaultValue = "1") int quantity) throws InterruptedException {
        if (quantity < 1) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "quantity must be at least 1");
        }
        stock.take(item, quantity);
    }

    @ExceptionHandler
    @ResponseStatus(HttpStatus.CONFLICT)
    String refused(Stock.RefusedException refused) {
        return refused.getMessage();
    }

    @ExceptionHandler({LockNotAcquiredException.class, LockLostException.class, CannotCreateTransactionException.class})
    @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
    String noLock(RuntimeException reason) {
        return reason.getMessage();
    }
}
