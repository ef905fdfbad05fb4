create table purchases (id varchar(9) primary key, state varchar(9), deadline timestamp);
