FROM node:20-slim
WORKDIR /app
COPY package.json ./
RUN npm install --omit=dev
COPY *.js ./
USER node
CMD ["node", "web.js"]
