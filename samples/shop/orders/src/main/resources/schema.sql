create table if not exists orders (
    id varchar(36) primary key,
    item varchar(50) not null,
    quantity int not null,
    state varchar(6) default 'PAID' not null, -- or UNPAID, which becomes PAID or CLOSED
    deadline timestamp with time zone, -- for the payment
    attempt int, -- the attempt that has shipped the order
    shipment int
);
create table if not exists shipments (
    number int primary key,
    orders int not null,
    instance varchar(100) not null,
    token bigint not null
);

create table if not exists sales (
    item varchar(50) primary key,
    quantity int not null
);
