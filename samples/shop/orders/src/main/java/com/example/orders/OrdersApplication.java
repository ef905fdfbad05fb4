package com.example.orders;

import java.time.Clock;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.client.RestClient;

@SpringBootApplication
@EnableScheduling
public class OrdersApplication {
    public static void main(String[] args) {
        SpringApplication.run(OrdersApplication.class, args);
    }

    /** A bean, so that a test can replace it. */
    @Bean
    Clock clock() {
        return Clock.systemUTC();
    }

    /** Builds clients that find other services by name. The timeout aborts calls to an instance that was killed. */
    @Bean
    @LoadBalanced
    RestClient.Builder services() {
        JdkClientHttpRequestFactory http = new JdkClientHttpRequestFactory();
        http.setReadTimeout(Duration.ofSeconds(15)); // the inventory waits for a lock for up to 10 seconds
        return RestClient.builder().requestFactory(http);
    }
}
